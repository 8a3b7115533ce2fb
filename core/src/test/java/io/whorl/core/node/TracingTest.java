package io.whorl.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Durability;
import io.whorl.core.config.AdmissionLimits;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** All work for a request keeps that request's trace, even if the request was queued together with others. */
class TracingTest {
    private static final int WRITES = 8;

    private final TestWorld world = new TestWorld(3);
    private BucketDefinition bucket;

    private WorldNode writer(AdmissionLimits limits) {
        for (int i = 0; i < 3; i++) {
            world.node(i).lanes = 1;
            world.node(i).options = config -> config.with(NodeOptions.ADMISSION, limits);
        }
        world.cluster(3);
        bucket = world.node(0)
                .bucket(
                        "b",
                        BucketOptions.builder()
                                .replicas(3)
                                .durability(Durability.FSYNC)
                                .build());
        world.run(1_000);
        world.sent.clear();
        return world.node(0);
    }

    private void write(WorldNode writer) {
        List<RecordingCallback<WriteResult>> writes = new ArrayList<>();
        for (int i = 0; i < WRITES; i++) {
            world.cause = "key " + i;
            writes.add(writer.write(bucket, world.cause, Mutation.put(new byte[10], 0), 3));
        }
        world.cause = "";
        world.run(50);
        writer.connectionsFull = false;
        world.until(() -> writes.stream().allMatch(RecordingCallback::isDone));
        assertThat(writes).allMatch(write -> write.failure == null);
    }

    /** Asserts that each message about a write carries the trace of that write. */
    private void requireTraced() {
        Map<Long, String> keys = new HashMap<>();
        int acknowledged = 0;
        for (TestWorld.SentMessage sent : world.sent) {
            if (sent.envelope().message() instanceof ReplicaMessage.Replicate replicate) {
                String key = new String(replicate.key());
                keys.put(replicate.request(), key);
                assertThat(sent.cause()).isEqualTo(key);
            } else if (sent.envelope().message() instanceof ReplicaMessage.Acknowledge acknowledge) {
                acknowledged++;
                assertThat(sent.cause()).isEqualTo(keys.get(acknowledge.request()));
            }
        }
        assertThat(keys).hasSize(WRITES);
        assertThat(acknowledged).isEqualTo(2 * WRITES);
    }

    @Test
    void requests_keep_their_traces_while_they_wait_for_a_connection_and_a_sync() {
        WorldNode writer = writer(new AdmissionLimits(4, 100, 100, 10_000, 0, 100_000_000, 100_000_000));
        writer.connectionsFull = true;
        write(writer);
        requireTraced();
    }

    @Test
    void requests_keep_their_traces_while_they_wait_for_admission() {
        write(writer(new AdmissionLimits(1, 1, 1, 10_000, 100, 100_000_000, 100_000_000)));
        requireTraced();
    }
}
