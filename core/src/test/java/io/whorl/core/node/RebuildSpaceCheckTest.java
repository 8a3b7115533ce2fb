package io.whorl.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.DataMessage.DamageReport;
import io.whorl.core.message.DataMessage.DataReport;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The third node replaces itself, and its rebuild does not get on. */
class RebuildSpaceCheckTest {

    private final TestWorld world = new TestWorld(1);
    private final List<WorldNode> nodes = world.cluster(3);
    private final WorldNode peer = nodes.get(1);
    private final WorldNode rebuilt = nodes.get(2);
    private final List<Boolean> decisions = new ArrayList<>();
    private BucketDefinition bucket;

    @BeforeEach
    void replace_a_node() {
        bucket = peer.bucket("b", BucketOptions.defaults());
        for (int i = 0; i < 20; i++) {
            assertThat(peer.put(bucket, "k" + i, "v").failure).isNull();
        }
        world.run(5_000);
        world.loses = message -> message.is(TransferMessage.class) && message.to() == rebuilt;
        rebuilt.kill();
        rebuilt.storage = new TestStorage();
        rebuilt.start();
        world.until(() -> rebuilt.ready);
    }

    @Test
    void a_full_disk_gives_up_the_database_if_the_peers_are_intact() {
        fillDisk();
        assertThat(check()).containsExactly(true);
    }

    @Test
    void a_rebuild_that_fits_leaves_the_database() {
        assertThat(check()).isEmpty();
        world.loses = message -> false;
        world.until(() -> !decisions.isEmpty());
        assertThat(decisions).containsExactly(false);
    }

    @Test
    void the_database_stays_while_a_peer_has_damage_that_it_has_not_noticed() {
        fillDisk();
        world.loses = message -> message.is(TransferMessage.class);
        byte[] value = peer.storage.entries(Space.RECORDS).firstEntry().getValue();
        value[value.length / 2] ^= 4;
        assertThat(check()).isEmpty();
    }

    @Test
    void the_database_stays_while_a_peer_reports_damage_that_no_scan_meets() {
        fillDisk();
        world.holds = message -> message.is(DataReport.class) && message.from() == peer && message.to() == rebuilt;
        assertThat(check()).as("without a report").isEmpty();

        report(List.of(new ReplicaId(bucket.number(), 0)));
        assertThat(decisions).isEmpty();

        report(List.of());
        assertThat(decisions).containsExactly(true);
    }

    @Test
    void the_database_stays_while_a_member_is_down() {
        fillDisk();
        peer.kill();
        assertThat(check()).isEmpty();
    }

    @Test
    void the_database_stays_if_one_replica_acknowledges_a_write() {
        peer.bucket("once", BucketOptions.builder().writeQuorum(1).build());
        fillDisk();
        assertThat(check()).isEmpty();
    }

    private void fillDisk() {
        rebuilt.storage.onlyReserveLeft = true;
        peer.put(bucket, "k0", "w");
        world.until(rebuilt.node.monitor()::isStorageFull);
    }

    private void report(List<ReplicaId> damaged) {
        DataReport report = new DataReport(
                Long.MAX_VALUE, true, 0, 0, List.of(), Optional.of(new DamageReport(damaged, List.of(), false)));
        rebuilt.receive(
                peer,
                new Envelope(
                        rebuilt.node.incarnation(),
                        peer.node.state().orElseThrow().epoch(),
                        report));
        world.run(10_000);
    }

    private List<Boolean> check() {
        new RebuildSpaceCheck(
                        rebuilt.node,
                        rebuilt.node.monitor(),
                        rebuilt.node.dataReports().newSurvey(),
                        world.lane(),
                        decisions::add)
                .start();
        world.run(30_000);
        return decisions;
    }
}
