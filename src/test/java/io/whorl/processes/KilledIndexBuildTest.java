package io.whorl.processes;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a node while it builds an index, joins another, and restores a backup. The system property
 * {@code whorl.test.keys} sets the number of keys, 5,000 by default.
 */
@EnabledOnOs(
        value = {OS.LINUX, OS.MAC},
        disabledReason = "processes are killed by a signal")
@Tag("slow")
class KilledIndexBuildTest {
    private static final int KEYS = Integer.getInteger("whorl.test.keys", 5_000);
    private static final int KEYS_PER_PUT_ALL = 1_000;
    private static final IndexField<Number> TOTAL = IndexField.number("/total");

    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<String, Integer> totals = new TreeMap<>();

    @TempDir
    Path directory;

    @Test
    void the_index_is_exact_on_a_killed_node_on_a_new_one_and_after_a_restore() throws Exception {
        Path backup = directory.resolve("backup");
        try (ProcessCluster cluster = new ProcessCluster(4, 3, directory)) {
            cluster.connectDirectly();
            cluster.startUntilServing(0, 1, 2);
            try (WhorlClient client = TransferProcess.connect(cluster.contactPoints(), Waits.LIMIT)) {
                Bucket<String, String> orders = orders(client);
                write(orders, 1);
                Index<Number, String, String> byTotal = orders.index(TOTAL);
                double progress = byTotal.progress();
                cluster.kill(1);
                System.out.printf("index under kill: %.0f %% built before the kill%n", 100 * progress);

                write(orders, 7);
                cluster.startUntilServing(1, 3);
                write(orders, 11);
                await("the end of rebalancing")
                        .until(() -> cluster.rebalanceView(0), now -> now.members() == 4 && now.stable());
                cluster.awaitEqualReplicas(3);
                orders.with(ReadOptions.quorum(3).strict()).index(TOTAL).awaitBuilt(Waits.LIMIT);
                Backup.of(client).to(backup);

                // Only the entries of the killed node and of the new one remain.
                cluster.kill(0);
                cluster.kill(2);
                Index<Number, String, String> survivors =
                        orders.with(ReadOptions.quorum(1).strict()).index(TOTAL);
                assertExact(await("a query without the two nodes")
                        .ignoreExceptionsInstanceOf(WhorlException.class)
                        .until(() -> survivors.scan().keys().toList(), keys -> true));
            }
        }
        try (Whorl node =
                Whorl.builder().partitions(8).requestTimeout(Waits.LIMIT).start()) {
            Restore.from(backup).into(node);
            assertThat(orders(node).indexes()).containsExactly(TOTAL);
            assertExact(orders(node).index(TOTAL).scan().keys().toList());
        }
    }

    private static Bucket<String, String> orders(BucketOperations whorl) {
        return whorl.bucket(Conversation.BUCKET, Codec.utf8(), Codec.utf8());
    }

    /** Gives every {@code step}-th key a new total. */
    private void write(Bucket<String, String> orders, int step) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < KEYS; i += step) {
            int total = random.nextInt(1_000);
            totals.put("order-" + i, total);
            values.put("order-" + i, "{\"total\":" + total + "}");
            if (values.size() == KEYS_PER_PUT_ALL || i + step >= KEYS) {
                await("a bulk write")
                        .pollDelay(Duration.ZERO)
                        .ignoreExceptionsInstanceOf(WhorlException.class)
                        .untilAsserted(() -> orders.putAll(values));
                values.clear();
            }
        }
    }

    private void assertExact(List<String> keys) {
        assertThat(keys)
                .isEqualTo(totals.keySet().stream()
                        .sorted(Comparator.comparing(totals::get))
                        .toList());
    }
}
