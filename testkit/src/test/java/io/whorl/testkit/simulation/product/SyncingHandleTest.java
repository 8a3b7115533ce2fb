package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.core.message.ClientMessage;
import io.whorl.internal.call.CallFormat;
import io.whorl.internal.call.DataCall;
import io.whorl.internal.handle.BucketHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SyncingHandleTest {

    @Test
    void every_write_of_a_syncing_handle_asks_for_a_sync() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("simulated").nodes(1).start();
            Bucket<String, String> plain =
                    world.newMachine().connect(cluster).bucket("texts", Codec.utf8(), Codec.utf8());
            Bucket<String, String> syncing =
                    ((BucketHandle<String, String>) plain).syncingWrites().writeQuorum(1);
            CallFormat format = new CallFormat();
            List<Boolean> synced = new ArrayList<>();
            cluster.network().conditions().lostMessages = (to, message) -> {
                if (message instanceof ClientMessage.Call call
                        && !call.isProbe()
                        && format.decodeCall(call.body()).orElseThrow() instanceof DataCall.WriteCall write) {
                    synced.add(write.synced());
                }
                return false;
            };

            syncing.put("a", "1");
            syncing.putAll(Map.of("b", "2"));
            syncing.deleteAll(List.of("a"));
            syncing.clear();

            assertThat(synced).hasSize(4).containsOnly(true);
        });
    }
}
