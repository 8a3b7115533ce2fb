package io.whorl.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.DataMessage;
import io.whorl.core.message.DataMessage.DamageReport;
import io.whorl.core.message.DataMessage.DataReport;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.ScanMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.RebalanceProgress;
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

    @Test
    void the_database_stays_until_every_other_replica_has_been_read() {
        world.until(rebuilt.change(new ClusterChange.ChangeBucket(
                "b", BucketOptions.builder().readQuorum(1).build()))::isDone);
        fillDisk();
        world.holds = this::isScanOfPeer;
        assertThat(check()).isEmpty();

        world.holds = message -> false;
        world.until(() -> !decisions.isEmpty());
        assertThat(decisions).containsExactly(true);
    }

    @Test
    void the_replicas_are_read_again_after_a_member_was_absent() {
        fillDisk();
        world.holds = message -> message.is(DataReport.class);
        assertThat(check()).isEmpty();

        world.cut(peer, rebuilt);
        world.run(2_000);
        world.heal();
        world.holds = this::isScanOfPeer;
        world.run(20_000);

        assertThat(decisions).isEmpty();
    }

    @Test
    void the_database_stays_while_the_cluster_reports_a_loss() {
        DataMessage.KnownLoss loss =
                new DataMessage.KnownLoss(bucket.number(), List.of(peer.id()), List.of(0), List.of(), 1);
        rebuilt.receive(peer, new Envelope(rebuilt.node.incarnation(), 0, new DataMessage.KnownLosses(List.of(loss))));
        fillDisk();

        assertThat(check()).isEmpty();
    }

    @Test
    void the_database_stays_while_a_member_without_replicas_is_down() {
        fillDisk();
        joinWithoutData().kill();

        assertThat(check()).isEmpty();
    }

    @Test
    void the_database_stays_while_a_second_replica_is_rebuilt() {
        fillDisk();
        joinWithoutData();
        peer.kill();
        nodes.get(0).change(new ClusterChange.Remove(peer.id()));
        world.until(() -> rebuilt.node.state().orElseThrow().removed().contains(peer.id()));

        assertThat(check()).isEmpty();
    }

    @Test
    void registers_are_read_even_if_they_have_all_their_replicas() {
        world.loses = message -> false;
        world.until(() -> RebalanceProgress.isStable(peer.node.state().orElseThrow()));
        peer.bucket("r", BucketOptions.builder().linearizable().build());
        world.isolate(peer);

        new ReplicaReadCheck(peer.node, world.lane(), peer.node.state().orElseThrow(), decisions::add).start();
        world.until(() -> !decisions.isEmpty());

        assertThat(decisions).containsExactly(false);
    }

    private boolean isScanOfPeer(TestWorld.SentMessage message) {
        return message.is(ScanMessage.class) && message.to() == peer;
    }

    private WorldNode joinWithoutData() {
        world.loses = message -> message.is(TransferMessage.class);
        WorldNode joiner = world.node(3).contacts(nodes.get(0));
        joiner.start();
        world.until(() -> joiner.ready);
        return joiner;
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
