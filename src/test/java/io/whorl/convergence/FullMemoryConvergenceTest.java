package io.whorl.convergence;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.ReadOptions;
import io.whorl.internal.HostOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests clusters without data directories, whose nodes have less memory than their logs and caches would take. */
@Tag("slow")
class FullMemoryConvergenceTest {
    private static final int KEYS = 100;
    private static final int ROUNDS = 150;

    private static MessageCountingCluster start() {
        return new MessageCountingCluster(
                3, 8, Optional.empty(), config -> config.with(HostOptions.MAX_IN_MEMORY_BYTES, 1L << 20));
    }

    private static Bucket<Long, Long> bucket(MessageCountingCluster cluster, int node, String name) {
        return cluster.node(node).bucket(name, Codec.int64(), Codec.int64());
    }

    private static Map<Long, Long> entries(long firstKey, long value) {
        Map<Long, Long> entries = new HashMap<>();
        for (long key = firstKey; key < firstKey + KEYS; key++) {
            entries.put(key, value);
        }
        return entries;
    }

    @Test
    void writes_go_on_while_a_node_is_cut_off_and_it_catches_up_although_the_logs_were_cut() {
        try (MessageCountingCluster cluster = start()) {
            Bucket<Long, Long> sessions = bucket(cluster, 0, "sessions");
            Bucket<Long, Long> onLastNode = bucket(cluster, 2, "sessions").with(ReadOptions.quorum(1));
            sessions.putAll(entries(0, 0));
            cluster.isolateLastNode();
            sessions.delete(0L);
            for (long round = 1; round <= ROUNDS; round++) {
                sessions.putAll(entries(1, round));
            }
            assertThat(cluster.node(0).metrics().counters().get("dot_log_overflows"))
                    .isPositive();

            cluster.heal();
            await().untilAsserted(() -> assertThat(onLastNode.scan().stream())
                    .containsExactlyInAnyOrderElementsOf(entries(1, ROUNDS).entrySet()));
        }
    }

    @Test
    void a_cache_gives_way_on_every_replica_node() {
        try (MessageCountingCluster cluster = start()) {
            cluster.node(0)
                    .createBucket(
                            "pages", BucketOptions.builder().maxBytes(64L << 20).build());
            Bucket<Long, Long> pages = bucket(cluster, 0, "pages").expireAfter(Duration.ofHours(1));
            Bucket<Long, Long> orders = bucket(cluster, 1, "orders");
            for (long round = 0; round < ROUNDS; round++) {
                pages.putAll(entries(round * KEYS, round));
                orders.put(round, round);
            }
            assertThat(orders.scan().count()).isEqualTo(ROUNDS);
            assertThat(pages.get(0L)).isEmpty();
            for (int node = 0; node < cluster.size(); node++) {
                assertThat(cluster.node(node).metrics().counters()).containsEntry("storage_filled", 0L);
            }
        }
    }
}
