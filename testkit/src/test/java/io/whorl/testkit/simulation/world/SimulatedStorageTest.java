package io.whorl.testkit.simulation.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.WriteBatch;
import io.whorl.testkit.simulation.checks.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SimulatedStorageTest {
    private final Kernel kernel = new Kernel(new SplitMixRandom(1));
    private final ViolationLog violations = new ViolationLog(kernel);
    private final SimulatedHost host = new SimulatedHost(
            kernel,
            new SimulatedNetwork(kernel, new SplitMixRandom(2), 1, Kernel.MILLI),
            new History(kernel, violations, new HostRegistry()),
            violations,
            0,
            1,
            new SplitMixRandom(3));
    private final SimulatedDisk disk = new SimulatedDisk();
    private final StorageEngine engine = new SimulatedStorage(
            kernel, new SimulatedProcess(kernel, host), disk, (source, batch) -> {}, new SplitMixRandom(4));
    private int synced;

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private void put(String key, String value) {
        engine.apply(new WriteBatch()
                .put(Space.RECORDS, bytes(key), bytes(value))
                .put(Space.DOTS, bytes(key), bytes(value)));
    }

    private List<String> keys(Space space, String from, String to) {
        List<String> keys = new ArrayList<>();
        try (StorageEngine.Cursor cursor = engine.scan(space, bytes(from), to == null ? null : bytes(to))) {
            while (cursor.next()) {
                keys.add(new String(cursor.key(), UTF_8));
            }
        }
        return keys;
    }

    private void sync() {
        engine.sync(new StorageEngine.SyncCallback() {
            @Override
            public void onSuccess() {
                synced++;
            }

            @Override
            public void onFailure(StorageException failure) {
                throw failure;
            }
        });
    }

    @Test
    void applies_the_changes_of_a_batch_in_order_across_spaces() {
        put("a", "1");
        put("b", "2");
        put("c", "3");
        engine.apply(new WriteBatch()
                .deleteRange(Space.RECORDS, bytes("a"), bytes("c"))
                .put(Space.RECORDS, bytes("b"), bytes("4"))
                .delete(Space.RECORDS, bytes("c")));

        assertThat(keys(Space.RECORDS, "", null)).containsExactly("b");
        assertThat(engine.get(Space.RECORDS, bytes("b"))).isEqualTo(bytes("4"));
        assertThat(keys(Space.DOTS, "b", "c")).containsExactly("b");
    }

    @Test
    void a_scan_returns_the_entries_as_of_its_start() {
        put("a", "1");
        StorageEngine.Cursor cursor = engine.scan(Space.RECORDS, bytes(""), null);
        put("a", "2");
        put("b", "2");

        assertThat(cursor.next()).isTrue();
        assertThat(cursor.value()).isEqualTo(bytes("1"));
        assertThat(cursor.next()).isFalse();
    }

    @Test
    void a_power_loss_keeps_the_same_prefix_of_batches_in_all_spaces() {
        Set<Integer> keptCounts = new TreeSet<>();
        for (int seed = 0; seed < 200; seed++) {
            SimulatedDisk other = new SimulatedDisk();
            for (int i = 0; i < 5; i++) {
                other.apply(new WriteBatch()
                        .put(Space.RECORDS, bytes("k" + i), bytes("v"))
                        .put(Space.META, bytes("newest"), bytes("" + i)));
                if (i == 1) {
                    other.syncedUpTo(other.applied());
                }
            }

            int undone = other.losePower(new SplitMixRandom(seed), 0, false);

            int kept = 5 - undone;
            assertThat(other.range(Space.RECORDS, bytes(""), null)).hasSize(kept);
            assertThat(other.get(Space.META, bytes("newest"))).isEqualTo(bytes("" + (kept - 1)));
            assertThat(other.synced()).isEqualTo(other.applied());
            keptCounts.add(kept);
        }
        assertThat(keptCounts).containsExactly(2, 3, 4, 5);
    }

    @Test
    void a_power_loss_undoes_unsynced_deletes() {
        SimulatedDisk other = new SimulatedDisk();
        other.apply(
                new WriteBatch().put(Space.RECORDS, bytes("a"), bytes("1")).put(Space.RECORDS, bytes("b"), bytes("2")));
        other.syncedUpTo(other.applied());
        other.apply(new WriteBatch()
                .deleteRange(Space.RECORDS, bytes("a"), bytes("z"))
                .put(Space.RECORDS, bytes("a"), bytes("3")));
        long seed = 0;
        while (new SplitMixRandom(seed).below(2) == 0) {
            seed++;
        }

        assertThat(other.losePower(new SplitMixRandom(seed), 0, false)).isEqualTo(1);

        assertThat(other.get(Space.RECORDS, bytes("a"))).isEqualTo(bytes("1"));
        assertThat(other.get(Space.RECORDS, bytes("b"))).isEqualTo(bytes("2"));
    }

    @Test
    void syncs_complete_asynchronously_and_queued_ones_share_the_next_sync() {
        put("a", "1");
        sync();
        put("b", "1");
        sync();
        sync();
        assertThat(synced).isZero();
        assertThat(disk.synced()).isZero();

        kernel.runUntil(() -> synced == 1, Kernel.SECOND);
        assertThat(disk.synced()).isEqualTo(1);
        kernel.runUntil(Kernel.SECOND);

        assertThat(synced).isEqualTo(3);
        assertThat(disk.synced()).isEqualTo(2);
    }

    @Test
    void close_syncs_is_idempotent_and_rejects_later_calls() {
        put("a", "1");
        engine.close();
        engine.close();

        assertThat(disk.synced()).isEqualTo(1);
        assertThatExceptionOfType(StorageException.class)
                .isThrownBy(() -> engine.get(Space.RECORDS, bytes("a")))
                .satisfies(e -> assertThat(e.kind()).isEqualTo(StorageErrorType.CLOSED));
        assertThatExceptionOfType(StorageException.class)
                .isThrownBy(() -> put("a", "2"))
                .withMessageContaining("is closed");
    }
}
