package io.whorl.convergence;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.AsyncBucket;
import io.whorl.api.Codec;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.handoff.HintOptions;
import io.whorl.core.meter.Counter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the hints and dot logs kept for a node that is down stay within their limits, also across restarts on
 * RocksDB, and that the node still receives every write when it returns.
 */
@Tag("slow")
class RepairBacklogLimitsTest {
    private static final int NODES = 4;
    private static final int DOWN_NODE = NODES - 1;
    private static final int PARTITIONS = 8;
    private static final long MAX_HINT_BYTES_PER_TARGET = 60 << 10;
    private static final long MAX_HINT_BYTES = 80 << 10;
    private static final long MAX_DOT_LOG_ENTRIES = 40;
    private static final int KEYS = 800;
    private static final int VALUE_BYTES = 1 << 10;

    @TempDir
    Path directory;

    @Test
    void hints_and_dot_logs_stay_within_their_limits_across_a_restart_and_no_write_is_lost() throws Exception {
        try (MessageCountingCluster cluster = new MessageCountingCluster(
                NODES, PARTITIONS, Optional.of(directory), RepairBacklogLimitsTest::withLowLimits)) {
            write(cluster, 0, KEYS);
            cluster.awaitConverged();
            cluster.stop(DOWN_NODE);
            cluster.awaitReachable(DOWN_NODE, DOWN_NODE);
            write(cluster, 0, KEYS);
            assertThat(rejectedHints(cluster)).as("hints rejected at the limit").isPositive();
            long[] hintBytes = checkHintBytes(cluster);
            awaitShortLogs(cluster);

            for (int node = 0; node < DOWN_NODE; node++) {
                cluster.stop(node);
                cluster.start(node);
                cluster.awaitReachable(DOWN_NODE, DOWN_NODE);
            }
            assertThat(checkHintBytes(cluster))
                    .as("hint bytes recounted from disk after the restart")
                    .isEqualTo(hintBytes);
            long rejectedBefore = rejectedHints(cluster);
            write(cluster, 0, KEYS);
            assertThat(rejectedHints(cluster))
                    .as("the limit still applies after the restart")
                    .isGreaterThan(rejectedBefore);
            checkHintBytes(cluster);
            awaitShortLogs(cluster);

            cluster.start(DOWN_NODE);
            cluster.awaitReachable(NODES, NODES);
            cluster.awaitConverged();
            await("all hints are handed over")
                    .until(() -> IntStream.range(0, NODES)
                            .allMatch(node -> cluster.protocol(node)
                                            .monitor()
                                            .hintBudget()
                                            .bytes()
                                    == 0));
            read(cluster);
        }
    }

    private static Config withLowLimits(Config options) {
        return options.with(
                        NodeOptions.HINTS, HintOptions.DEFAULT.withBounds(MAX_HINT_BYTES_PER_TARGET, MAX_HINT_BYTES))
                .with(NodeOptions.DOT_LOG_LIMIT, MAX_DOT_LOG_ENTRIES);
    }

    private static long[] checkHintBytes(MessageCountingCluster cluster) {
        long[] hintBytes = IntStream.range(0, DOWN_NODE)
                .mapToLong(node -> cluster.protocol(node).monitor().hintBudget().bytes())
                .toArray();
        assertThat(Arrays.stream(hintBytes).sum()).as("total hint bytes").isPositive();
        assertThat(Arrays.stream(hintBytes).max().orElseThrow())
                .as("hint bytes per node")
                .isLessThanOrEqualTo(MAX_HINT_BYTES_PER_TARGET);
        return hintBytes;
    }

    private static long rejectedHints(MessageCountingCluster cluster) {
        return IntStream.range(0, DOWN_NODE)
                .mapToLong(node -> cluster.protocol(node).meters().get(Counter.HINTS_REFUSED))
                .sum();
    }

    private static void awaitShortLogs(MessageCountingCluster cluster) {
        await("dot logs within their limit")
                .until(() -> IntStream.range(0, DOWN_NODE)
                        .allMatch(node -> cluster.replicas(node).stream()
                                .allMatch(replica -> replica.logged().size() <= MAX_DOT_LOG_ENTRIES)));
    }

    private static void write(MessageCountingCluster cluster, int from, int to) throws InterruptedException {
        AsyncBucket<String, byte[]> bucket = bucket(cluster);
        RequestPipeline writes = new RequestPipeline(32);
        for (int i = from; i < to; i++) {
            String key = "key-" + i;
            writes.submit(() -> bucket.put(key, new byte[VALUE_BYTES]));
        }
        writes.awaitAll();
    }

    private static void read(MessageCountingCluster cluster) throws InterruptedException {
        AsyncBucket<String, byte[]> bucket = bucket(cluster);
        RequestPipeline reads = new RequestPipeline(32);
        for (int i = 0; i < KEYS; i++) {
            String key = "key-" + i;
            reads.submit(() -> bucket.fetch(key)
                    .thenAccept(fetched -> assertThat(fetched.values()).as(key).hasSize(1)));
        }
        reads.awaitAll();
    }

    private static AsyncBucket<String, byte[]> bucket(MessageCountingCluster cluster) {
        return cluster.node(0).bucket("bounded", Codec.utf8(), Codec.bytes()).async();
    }
}
