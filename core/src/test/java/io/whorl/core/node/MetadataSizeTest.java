package io.whorl.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSetCodec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures the size of causal metadata, on disk and in the context that a caller receives. */
class MetadataSizeTest {
    /** An incarnation, a generation with a role, and a counter. */
    private static final int DOT_BYTES = 8 + 1 + 2;

    private static final int MAX_OVERHEAD_BYTES = 40;

    private final TestWorld world = new TestWorld(7);
    private final List<WorldNode> nodes = world.cluster(5);
    private final BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());

    @Test
    void in_a_healthy_cluster_a_stored_record_is_its_value_one_dot_and_at_most_forty_bytes_more() {
        byte[] value = new byte[100];
        for (int i = 0; i < 300; i++) {
            RecordingCallback<WriteResult> put =
                    nodes.get(i % 5).write(bucket, "key" + i % 50, Mutation.putOrDelete(value, null, 0), 0);
            world.until(put::isDone);
            assertThat(put.failure).isNull();
        }
        world.run(10_000);
        int records = 0;
        for (WorldNode node : nodes) {
            for (byte[] stored : node.storage.entries(Space.RECORDS).values()) {
                records++;
                assertThat(stored.length).isLessThanOrEqualTo(value.length + DOT_BYTES + MAX_OVERHEAD_BYTES);
            }
            assertThat(node.storage.entries(Space.DOTS))
                    .as("every replica has seen every dot durably")
                    .isEmpty();
            assertThat(node.storage.entries(Space.HINTS)).isEmpty();
        }
        assertThat(records).isEqualTo(50 * 3);
    }

    @Test
    void the_number_of_siblings_never_exceeds_the_number_of_concurrent_writers() {
        int writers = 64;
        List<DotSet> contexts = new ArrayList<>();
        for (int i = 0; i < writers; i++) {
            contexts.add(DotSet.empty());
        }
        for (int round = 0; round < 6; round++) {
            List<RecordingCallback<WriteResult>> puts = new ArrayList<>();
            for (int writer = 0; writer < writers; writer++) {
                Mutation write = Mutation.put(WorldNode.bytes(writer + "." + round), contexts.get(writer), 0);
                puts.add(nodes.get(writer % 5).write(bucket, "k", write, 0));
            }
            for (int writer = 0; writer < writers; writer++) {
                RecordingCallback<WriteResult> put = puts.get(writer);
                world.until(put::isDone);
                contexts.set(writer, put.result.history());
            }
            RecordingCallback<ReadResult> read = nodes.get(round % 5).read(bucket, "k", 0);
            world.until(read::isDone);
            assertThat(read.result.siblings()).hasSizeBetween(1, writers);
        }
    }

    @Test
    @Tag("slow")
    void a_context_grows_by_one_entry_per_writing_incarnation_until_actors_are_retired() {
        int fresh = contextBytes();
        for (int restart = 0; restart < 100; restart++) {
            WorldNode node = nodes.get(restart % 5);
            if (restart % 2 == 0) {
                node.crash();
            } else {
                node.kill();
            }
            node.start();
            world.until(() -> node.ready);
            world.run(2_000);
            assertThat(contextBytes()).isPositive();
        }
        world.run(20_000);
        int after = contextBytes();
        System.out.printf("a returned context on five nodes: %d bytes fresh, %d after 100 restarts%n", fresh, after);
        assertThat(fresh).isLessThan(150);
        // An actor and its base take 8 bytes for the incarnation, plus a generation with a role and a counter. Only
        // replica nodes coordinate, so three of the five nodes write here.
        assertThat(after).isLessThan(fresh + 100 * (DOT_BYTES + 2));
    }

    /** Writes through every node, then reads and returns the size of the encoded context. */
    private int contextBytes() {
        for (WorldNode node : nodes) {
            assertThat(node.put(bucket, "k", "v").failure).isNull();
        }
        RecordingCallback<ReadResult> read = nodes.get(0).read(bucket, "k", 0);
        world.until(read::isDone);
        return DotSetCodec.encode(read.result.history()).length;
    }
}
