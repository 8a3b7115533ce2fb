package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.NodeEvent;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.RebalanceProgress;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A single ephemeral node with registers has got a second member. That one crashes, and a third node asks to join. */
class SuccessorOfPairTest {
    private final TestWorld world = new TestWorld(3);
    private final WorldNode first = ephemeral(0);
    private final WorldNode second = ephemeral(1).contacts(first);
    private List<String> zones = List.of("", "", "");

    @Test
    void the_crashed_member_is_removed_before_the_successor_is_admitted() {
        startPair();

        assertThat(afterCrashAndAdmission().memberIds()).doesNotContain(second.id());
    }

    @Test
    void a_member_that_is_not_ephemeral_stays() {
        second.options = config -> config;
        startPair();

        assertThat(afterCrashAndAdmission().removed()).isEmpty();
    }

    @Test
    void a_member_that_may_have_the_only_copy_of_a_write_stays() {
        startPair();
        first.bucket("once", BucketOptions.builder().writeQuorum(1).build());

        assertThat(afterCrashAndAdmission().removed()).isEmpty();
    }

    @Test
    void the_member_stays_if_the_first_node_has_forgotten_that_it_was_in_every_majority() {
        startPair();
        first.kill();
        first.start();
        world.run(2_000);

        assertThat(afterCrashAndAdmission().removed()).isEmpty();
    }

    @Test
    void the_removed_member_does_not_know_that_the_other_has_its_registers() {
        startPair();
        world.run(100);
        afterCrashAndAdmission();

        second.start();
        world.until(() -> second.stopReason != null);

        assertThat(second.node.monitor().wasRedundant()).isFalse();
    }

    @Test
    void a_node_of_another_zone_is_no_successor() {
        zones = List.of("a", "b", "a");
        startPair();

        assertThat(afterCrashAndAdmission().removed()).isEmpty();
    }

    @Test
    void the_member_stays_if_a_change_ahead_of_its_removal_gives_it_a_last_replica() {
        startPair();
        second.kill();
        world.until(() -> first.events.stream().anyMatch(NodeEvent.MemberSuspected.class::isInstance));
        first.storage.holdsSyncs = true;
        first.change(new ClusterChange.CreateBucket(
                "single", BucketOptions.builder().replicas(1).build()));
        world.run(10);
        world.lane().schedule(1_000 * TestWorld.MILLISECOND, () -> {
            first.storage.holdsSyncs = false;
            first.storage.finishSyncs();
        });

        assertThat(afterCrashAndAdmission().removed()).isEmpty();
    }

    private void startPair() {
        world.cluster(1);
        first.bucket("r", BucketOptions.builder().linearizable().build());
        second.start();
        world.until(() -> second.ready && RebalanceProgress.isStable(state()));
    }

    private ClusterState afterCrashAndAdmission() {
        second.kill();
        WorldNode successor = ephemeral(2).contacts(first);
        successor.start();
        world.until(() -> state().member(successor.id()).isPresent());
        return state();
    }

    private WorldNode ephemeral(int number) {
        WorldNode node = world.node(number);
        node.options = config -> config.with(NodeOptions.EPHEMERAL, true).with(NodeOptions.ZONE, zones.get(number));
        return node;
    }

    private ClusterState state() {
        return first.node.state().orElseThrow();
    }
}
