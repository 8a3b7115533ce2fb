package io.whorl.processes;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.whorl.WhorlClient;
import io.whorl.api.ChangeRefusedException;
import io.whorl.api.Codec;
import io.whorl.api.IndexField;
import io.whorl.api.Registers;
import io.whorl.backup.Backup;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.support.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses transactions, expiring registers and an index next to a node and a client of older releases (T8). */
@Tag("slow")
class TransactionsAfterUpgradeTest {
    private static final int ABORTED_ATTEMPTS = 40;

    private WhorlClient client;
    private Registers<String, String> seats;
    private Registers<String, Long> clock;

    @TempDir
    Path directory;

    @Test
    void an_older_node_prevents_transactions_and_an_older_client_sees_only_committed_values() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(2, directory)) {
            cluster.connectDirectly();
            cluster.setClassPath(1, ReleasedVersion.THIRD.classPath());
            cluster.startUntilServing(0, 1);
            ChildProcess older = ChildProcess.start(
                    List.of(),
                    ReleasedVersion.THIRD.classPathWithTests(),
                    RegisterReaderProcess.class.getName(),
                    cluster.contactPoints());
            try (WhorlClient connected = TransferProcess.connect(cluster.contactPoints(), Waits.LIMIT)) {
                client = connected;
                seats = client.registers("seats", Codec.utf8(), Codec.utf8());
                clock = client.registers("clock", Codec.utf8(), Codec.int64());
                seats.putIfAbsent("1A", "free");
                seats.putIfAbsent("1B", "free");
                assertRejected();

                older.send("buckets");
                older.expect("buckets");
                cluster.close(1);
                cluster.setClassPath(1, ClassDataArchive.INSTANCE.classPath());
                cluster.startUntilServing(1);
                await("the first transaction").ignoreExceptions().untilAsserted(() -> sell("free", "free"));

                createIndex();
                assertReadsOnlyCommittedValues(older);
                assertRestoresOnlyPermanentRegisters(older);
            } finally {
                older.kill();
            }
        }
    }

    @Test
    void a_client_without_spare_gates_keeps_transferring_through_the_upgrade_that_raises_the_level() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(2, directory)) {
            cluster.connectDirectly();
            cluster.setClassPath(1, ReleasedVersion.FOURTH.classPath());
            cluster.startUntilServing(0, 1);
            ChildProcess older = null;
            try (WhorlClient connected = TransferProcess.connect(cluster.contactPoints(), Waits.LIMIT)) {
                TransferProcess bank = new TransferProcess(connected);
                older = ChildProcess.start(
                        List.of(),
                        ReleasedVersion.FOURTH.classPathWithTests(),
                        TransferProcess.class.getName(),
                        "older",
                        cluster.contactPoints());
                assertTransfers(older);
                assertThat(level(connected)).hasValue(ClusterLevel.TRANSACTIONS);

                cluster.close(1);
                cluster.setClassPath(1, ClassDataArchive.INSTANCE.classPath());
                cluster.startUntilServing(1);
                await("the level is raised").ignoreExceptions().untilAsserted(() -> {
                    connected.node(connected.members().get(0).nodeId()).rebalance();
                    assertThat(level(connected)).hasValue(ClusterLevel.SPARE_GATES);
                });

                assertTransfers(older);
                assertThat(bank.sum(0)).isZero();
            } finally {
                if (older != null) {
                    older.kill();
                }
            }
        }
    }

    private static OptionalInt level(WhorlClient client) {
        return client.node(client.members().get(0).nodeId()).status().clusterLevel();
    }

    private static void assertTransfers(ChildProcess client) {
        client.send("transfer 10");
        assertThat(client.expect("transferred")).isEqualTo("transferred []");
        client.send("throttle");
    }

    private void createIndex() {
        client.bucket("orders", Codec.utf8(), Codec.utf8()).index(IndexField.text("/customer"));
    }

    private void assertRejected() {
        assertThatExceptionOfType(ChangeRefusedException.class)
                .isThrownBy(this::createIndex)
                .withMessageContaining("upgrade");
        assertThatExceptionOfType(ChangeRefusedException.class)
                .isThrownBy(() -> sell("uncommitted", "uncommitted"))
                .withMessageContaining("upgrade");
        assertThatExceptionOfType(ChangeRefusedException.class)
                .isThrownBy(() -> seats.expireAfter(Duration.ofHours(1)).putIfAbsent("2A", "uncommitted"))
                .withMessageContaining("upgrade");
    }

    private void assertReadsOnlyCommittedValues(ChildProcess older) {
        older.send("read last");
        older.expect("reading");
        for (int i = 0; i < ABORTED_ATTEMPTS; i++) {
            sell("uncommitted", "sold");
        }
        sell("uncommitted", "last");
        assertThat(older.expect("seen")).matches("seen \\[(free, )?last(, sold)?]");
        older.send("buckets");
        assertThat(older.expect("buckets")).contains("seats").doesNotContain("whorl-transactions");
    }

    /** The first attempt stores its intents and then fails its validation, because the body changes what it has read. */
    private void sell(String firstAttempt, String laterAttempts) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        client.transact(tx -> {
            tx.get(clock, "tick");
            String value = laterAttempts;
            if (isFirst.getAndSet(false)) {
                clock.update("tick", old -> old.orElse(0L) + 1);
                value = firstAttempt;
            }
            tx.put(seats, "1A", value);
            tx.put(seats, "1B", value);
            return null;
        });
    }

    private void assertRestoresOnlyPermanentRegisters(ChildProcess older) {
        assertThat(restoredBy(older, "permanent")).isEqualTo("restore {seats=2}");
        seats.expireAfter(Duration.ofHours(1)).putIfAbsent("2A", "held");
        assertThat(restoredBy(older, "expiring")).contains("was written by a later version of Whorl");
    }

    private String restoredBy(ChildProcess older, String name) {
        Backup.of(client).buckets("seats").to(directory.resolve(name));
        older.send("restore " + directory.resolve(name));
        return older.expect("restore");
    }
}
