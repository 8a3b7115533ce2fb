package io.whorl.convergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.AsyncBucket;
import io.whorl.api.Codec;
import io.whorl.convergence.ReplicaTrafficCounter.TrafficCount;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the traffic with which a replica catches up is proportional to the number of writes that it missed. The
 * system properties {@code whorl.test.keys} and {@code whorl.test.missed} set the numbers of keys and missed writes.
 * The measurements are in benchmarks/README.md.
 */
@Tag("slow")
class MissedWritesTest {
    private static final int KEYS = Integer.getInteger("whorl.test.keys", 20_000);
    private static final int MISSED = Integer.getInteger("whorl.test.missed", 100);
    private static final int PARTITIONS = 32;
    private static final int MAX_IN_FLIGHT = 32; // a lane admits this many requests, however slow it is
    private static final int TREE_HEIGHT = 15;
    private static final int KEY_BYTES = 11;
    private static final int VALUE_BYTES = 100;
    /** The maximum size of a record with one sibling, including its value, dot and key. */
    private static final int RECORD_BYTES = VALUE_BYTES + 40;

    @Test
    void repair_traffic_is_proportional_to_the_missed_writes() throws InterruptedException {
        try (MessageCountingCluster cluster =
                new MessageCountingCluster(3, PARTITIONS, Optional.empty(), UnaryOperator.identity())) {
            AsyncBucket<String, byte[]> bucket =
                    cluster.node(0).bucket("keys", Codec.utf8(), Codec.bytes()).async();
            write(bucket, 0, KEYS, 1);
            cluster.awaitConverged();
            TrafficCount baseline = measureRepair(cluster, bucket, 0);
            TrafficCount some = measureRepair(cluster, bucket, MISSED);
            TrafficCount more = measureRepair(cluster, bucket, 4 * MISSED);
            report("nothing", baseline, 0);
            report("some", some, MISSED);
            report("more", more, 4 * MISSED);

            assertThat(some.bytes() - baseline.bytes())
                    .as("bytes for the missed writes, beyond the cost of a repair that finds nothing")
                    .isLessThan(MISSED * 4L * (VALUE_BYTES + 100));
            assertThat(more.bytes() - baseline.bytes())
                    .as("four times the writes, about four times the bytes")
                    .isLessThan(8 * (some.bytes() - baseline.bytes()));
            assertThat(more.messages() - baseline.messages())
                    .as("four times the writes, at most four times the messages")
                    .isLessThanOrEqualTo(4 * (some.messages() - baseline.messages()));
        }
    }

    /**
     * Isolates a node, writes the given number of evenly spread keys, and returns the traffic that repair needs after
     * healing.
     */
    private static TrafficCount measureRepair(
            MessageCountingCluster cluster, AsyncBucket<String, byte[]> bucket, int writes)
            throws InterruptedException {
        cluster.isolateLastNode();
        if (writes > 0) {
            write(bucket, 0, KEYS, KEYS / writes);
        }
        cluster.traffic().reset();
        cluster.heal();
        cluster.awaitConverged();
        for (Map.Entry<String, TrafficCount> kind : cluster.traffic().counts().entrySet()) {
            System.out.printf("missed %d of %d: %s %s%n", writes, KEYS, kind.getKey(), kind.getValue());
        }
        return cluster.traffic().total();
    }

    private static void report(String label, TrafficCount count, int missed) {
        MerkleTreeCostModel singleTree = new MerkleTreeCostModel(TREE_HEIGHT, 1, KEYS, missed, KEY_BYTES, RECORD_BYTES);
        MerkleTreeCostModel treePerPartition =
                new MerkleTreeCostModel(TREE_HEIGHT, PARTITIONS, KEYS, missed, KEY_BYTES, RECORD_BYTES);
        System.out.printf(
                "missed %d of %d keys (%s): %d messages, %d bytes; one hash tree %d messages, %d bytes; one for each"
                        + " partition %d messages, %d bytes%n",
                missed,
                KEYS,
                label,
                count.messages(),
                count.bytes(),
                singleTree.messages(),
                singleTree.bytes(),
                treePerPartition.messages(),
                treePerPartition.bytes());
    }

    private static void write(AsyncBucket<String, byte[]> bucket, int from, int to, int step)
            throws InterruptedException {
        RequestPipeline writes = new RequestPipeline(MAX_IN_FLIGHT);
        for (int i = from; i < to; i += step) {
            String key = String.format("key-%07d", i);
            writes.submit(() -> bucket.put(key, new byte[VALUE_BYTES]));
        }
        writes.awaitAll();
    }
}
