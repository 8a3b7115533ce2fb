package io.whorl.processes;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Index;
import io.whorl.api.IndexField;
import io.whorl.api.ReadOptions;
import io.whorl.api.WhorlException;
import io.whorl.backup.Backup;
import io.whorl.backup.Restore;
import io.whorl.support.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills one node while it builds an index, one while it joins, and one during a restore. The system property
 * {@code whorl.test.keys} sets the number of keys, 2,000 by default.
 */
@EnabledOnOs(
        value = {OS.LINUX, OS.MAC},
        disabledReason = "processes are killed by a signal")
@Tag("slow")
class KilledIndexBuildTest {
    private static final int KEYS = Integer.getInteger("whorl.test.keys", 2_000);
    private static final int KEYS_PER_PUT_ALL = 100;
    private static final long SLOW_BYTES_PER_SECOND = 1 << 20;

    /** Makes the slow join last for 15 s, which is far longer than the new node needs to start. */
    private static final String PADDING = " ".repeat(10_000);

    private static final IndexField<Number> TOTAL = IndexField.number("/total");

    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<String, Integer> totals = new TreeMap<>();

    @TempDir
    Path directory;

    @Test
    void queries_are_exact_although_nodes_are_killed_during_a_build_a_join_and_a_restore() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(4, 3, directory)) {
            cluster.connectDirectly();
            cluster.startUntilServing(0, 1, 2);
            try (WhorlClient client = TransferProcess.connect(cluster.contactPoints(), Waits.LIMIT)) {
                Bucket<String, String> orders = bucket(client, Conversation.BUCKET);
                write(orders, 1);
                killDuringBuild(cluster, orders);
                killDuringJoin(cluster, orders);
                killDuringRestore(cluster, client);

                // Only the entries of the nodes that were killed during the build and the join remain.
                cluster.kill(0);
                assertExact(orders.with(ReadOptions.quorum(1).strict()).index(TOTAL));
            }
        }
    }

    private void killDuringBuild(ProcessCluster cluster, Bucket<String, String> orders) throws Exception {
        Index<Number, String, String> byTotal = orders.index(TOTAL);
        double progress = byTotal.progress();
        cluster.kill(1);
        System.out.printf("index under kill: %.0f %% built before the kill%n", 100 * progress);
        assertExact(byTotal);
        write(orders, 7);
        cluster.startUntilServing(1);
        assertExact(byTotal);
    }

    private void killDuringJoin(ProcessCluster cluster, Bucket<String, String> orders) throws Exception {
        Index<Number, String, String> byTotal = orders.index(TOTAL);
        cluster.setMoveBandwidth(3, SLOW_BYTES_PER_SECOND);
        cluster.startUntilServing(3);
        await("the first streamed records").until(() -> cluster.repairedEntries(3) > 0);
        assertThat(cluster.rebalanceView(3).stable()).as("the join has ended").isFalse();
        cluster.kill(3);
        write(orders, 11);
        assertExact(byTotal);

        cluster.setMoveBandwidth(3, 1L << 30);
        cluster.startUntilServing(3);
        await("the end of rebalancing").until(() -> {
            assertExact(byTotal);
            ProcessCluster.RebalanceView view = cluster.rebalanceView(0);
            return view.members() == 4 && view.stable();
        });
        cluster.awaitEqualReplicas(3);
        orders.with(ReadOptions.quorum(3).strict()).index(TOTAL).awaitBuilt(Waits.LIMIT);
    }

    private void killDuringRestore(ProcessCluster cluster, WhorlClient client) throws Exception {
        Path backup = directory.resolve("backup");
        Backup.of(client).to(backup);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> killed = new CompletableFuture<>();
        Restore restore = Restore.from(backup)
                .bucketAs(Conversation.BUCKET, "restored")
                .progress(progress -> {
                    begun.complete(null);
                    killed.join();
                });
        CompletableFuture<?> restored = CompletableFuture.runAsync(() -> restore.into(client));
        try {
            CompletableFuture.anyOf(begun, restored).join();
            cluster.kill(2);
        } finally {
            killed.complete(null);
        }
        restored.join();
        assertThat(bucket(client, "restored").indexes()).containsExactly(TOTAL);
        assertExact(bucket(client, "restored").index(TOTAL));
    }

    private static Bucket<String, String> bucket(BucketOperations whorl, String name) {
        return whorl.bucket(name, Codec.utf8(), Codec.utf8());
    }

    /** Gives every {@code step}-th key a new total. */
    private void write(Bucket<String, String> orders, int step) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < KEYS; i += step) {
            int total = random.nextInt(1_000);
            totals.put("order-" + i, total);
            values.put("order-" + i, "{\"total\":" + total + PADDING + "}");
            if (values.size() == KEYS_PER_PUT_ALL || i + step >= KEYS) {
                await("a bulk write")
                        .pollDelay(Duration.ZERO)
                        .ignoreExceptionsInstanceOf(WhorlException.class)
                        .untilAsserted(() -> orders.putAll(values));
                values.clear();
            }
        }
    }

    /** A query may fail while a node is away, but the first result must be right. */
    private void assertExact(Index<Number, String, String> index) {
        List<String> keys = await("a query")
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(WhorlException.class)
                .until(() -> index.scan().keys().toList(), found -> true);
        assertThat(keys)
                .isEqualTo(totals.keySet().stream()
                        .sorted(Comparator.comparing(totals::get))
                        .toList());
    }
}
