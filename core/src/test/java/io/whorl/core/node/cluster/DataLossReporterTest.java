package io.whorl.core.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.DataLoss;
import io.whorl.api.NodeEvent;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.DataMessage;
import io.whorl.core.message.LivenessMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Tests that every member reports a loss until it is accepted, whichever epochs and messages the member has missed. */
class DataLossReporterTest {
    private final TestWorld world = new TestWorld(4);
    private final List<WorldNode> nodes = world.cluster(5);
    private final WorldNode witness = nodes.get(0);
    private final WorldNode absent = nodes.get(3);
    private final BucketDefinition bucket =
            witness.bucket("b", BucketOptions.builder().replicas(1).build());

    @Test
    void a_member_that_joins_after_the_rebuild_reports_the_loss() {
        loseMember(nodes.get(4));
        WorldNode joiner = world.node(5).contacts(witness);
        start(joiner);
        assertThat(losses(joiner)).hasSize(1).isEqualTo(losses(witness));
        assertThat(joiner.events)
                .filteredOn(NodeEvent.DataLost.class::isInstance)
                .hasSize(1);
    }

    @Test
    void a_new_member_knows_of_the_loss_without_a_probe_even_if_it_learns_late_of_its_admission() {
        loseMember(nodes.get(4));
        WorldNode joiner = world.node(5).contacts(witness);
        world.loses = message -> message.from() == joiner && message.is(LivenessMessage.Ping.class);
        world.holds = message -> message.to() == joiner
                && !message.is(DataMessage.KnownLosses.class)
                && message.from().node.state().orElseThrow().member(joiner.id()).isPresent();
        joiner.start();
        world.run(500);
        world.holds = message -> false;
        world.release();
        world.until(() -> joiner.ready);
        assertThat(losses(joiner)).hasSize(1).isEqualTo(losses(witness));
    }

    @Test
    void a_new_member_knows_of_an_acceptance_that_another_member_has_missed() {
        loseMember(nodes.get(4));
        absent.kill();
        accept();
        WorldNode joiner = world.node(5).contacts(witness);
        start(joiner);
        world.loses = message ->
                message.is(DataMessage.KnownLosses.class) && message.from() != joiner && message.to() != joiner;
        start(absent);
        world.run(10_000);
        assertThat(joiner.events).noneMatch(NodeEvent.DataLost.class::isInstance);
        assertThat(losses(absent)).isEmpty();
    }

    @Test
    void a_member_that_missed_the_acceptance_learns_of_it_and_does_not_revive_the_loss() {
        loseMember(nodes.get(4));
        absent.kill();
        accept();
        start(absent);
        assertThat(nodes.subList(0, 4))
                .allSatisfy(node -> assertThat(losses(node)).isEmpty());
        assertThat(witness.events)
                .filteredOn(NodeEvent.DataLost.class::isInstance)
                .hasSize(1);
    }

    @Test
    void a_later_loss_is_reported_although_an_earlier_one_was_accepted() {
        loseMember(nodes.get(4));
        accept();
        loseMember(absent);
        assertThat(nodes.subList(0, 3))
                .allSatisfy(node -> assertThat(losses(node))
                        .singleElement()
                        .satisfies(loss -> assertThat(loss.holders())
                                .containsExactly(absent.id().toString())));
    }

    @Test
    void a_node_finds_a_loss_in_its_first_state_without_a_report() {
        world.run(1_000);
        world.loses = message -> message.is(DataMessage.KnownLosses.class);
        absent.kill();
        WorldNode successor = world.node(5).contacts(witness);
        successor.options = config -> config.with(NodeOptions.REPLACES, absent.id());

        start(successor);

        assertThat(losses(successor)).hasSize(1).isEqualTo(losses(witness));
    }

    @Test
    void the_other_members_accept_only_the_partition_that_the_operator_has_named() {
        loseMember(nodes.get(4));
        loseMember(absent);

        for (int partition = 0; partition < 8; partition++) {
            witness.node.changeSubmitter().acceptLoss(bucket, OptionalInt.of(partition), accepted -> {});
            world.run(1);
            assertThat(losses(nodes.get(1))).isEqualTo(losses(witness));
        }
        assertThat(losses(witness)).isEmpty();
    }

    /** Removes a member, and waits until the cluster state shows no trace of the loss. */
    private void loseMember(WorldNode lost) {
        world.run(1_000);
        lost.kill();
        witness.change(new ClusterChange.Remove(lost.id()));
        world.until(() -> witness.node.state().orElseThrow().member(lost.id()).isEmpty());
        world.run(5_000);
    }

    private void accept() {
        witness.node.changeSubmitter().acceptLoss(bucket, OptionalInt.empty(), accepted -> {});
        world.run(1_000);
    }

    private void start(WorldNode node) {
        node.start();
        world.until(() -> node.ready);
        world.run(3_000);
    }

    private static List<DataLoss> losses(WorldNode node) {
        return node.node.monitor().dataLosses();
    }
}
