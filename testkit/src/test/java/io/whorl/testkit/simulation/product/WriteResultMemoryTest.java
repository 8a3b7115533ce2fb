package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.core.meter.MemoryAccount.HeapShare;
import io.whorl.internal.client.ConnectedClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A shortage of memory may discard the result of a read, but never that of a write that was applied. */
class WriteResultMemoryTest {

    @Test
    void an_applied_write_is_not_reported_as_overloaded() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("simulated").nodes(1).start();
            ConnectedClient client = world.home().connect(cluster);
            Counters<String> counters = client.counters("counters", Codec.utf8());
            List<HeapShare> shares = List.of(
                    cluster.node(0).memory().responses, client.requests().memory().results);
            shares.forEach(share -> share.charge(2 * share.maxBytes()));
            long capacity = cluster.network().conditions().maxBytesInFlight;

            CompletableFuture<?> add = counters.async().add("k", 1);
            cluster.network().conditions().maxBytesInFlight = -1;
            world.sleep(Duration.ofMillis(200));
            cluster.network().conditions().maxBytesInFlight = capacity;
            world.home().platform().join(add);

            assertThat(counters.get("k")).isOne();
        });
    }
}
