package io.whorl.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.StopReason;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.node.NodeMonitor;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.internal.HostOptions;
import io.whorl.testkit.TestCluster;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests for how long {@code close} waits for the first of three nodes to hand over its data. */
class NodeShutdownHandoverTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private World world;
    private SimulatedCluster cluster;
    private EmbeddedNode node;
    private boolean isEphemeral = true;

    @Test
    void a_close_without_a_limit_hands_over_the_data() {
        run(1, () -> {
            node.close(ChronoUnit.FOREVER.getDuration());

            assertThat(stopKind()).isEqualTo(StopReason.Kind.CLOSED);
            assertThat(state().members()).hasSize(2);
        });
    }

    @Test
    void a_close_takes_the_leave_timeout_although_the_others_could_rebuild_the_data() {
        run(3, () -> {
            stallMoves();

            CompletableFuture<Void> closed = world.spawn("close", node::close);
            world.sleep(Duration.ofSeconds(10));

            assertThat(closed).isNotDone();
        });
    }

    @Test
    void every_caller_of_close_waits_beyond_all_timeouts_while_last_copies_move() {
        run(1, () -> {
            stallMoves();

            List<CompletableFuture<Void>> calls = List.of(beginClose(), beginClose());
            world.sleep(Duration.ofSeconds(70));

            assertThat(calls).noneMatch(CompletableFuture::isDone);
        });
    }

    @Test
    void a_handover_outlasts_an_outage_that_is_longer_than_its_timeout() {
        run(1, () -> {
            isolate();
            beginClose();
            world.sleep(Duration.ofSeconds(8));

            cluster.network().heal();

            assertThat(stopKind()).isEqualTo(StopReason.Kind.CLOSED);
        });
    }

    @Test
    void a_failed_handover_is_still_a_close_by_the_application() {
        run(1, () -> {
            isolate();

            node.close(SECOND);

            assertThat(stopKind()).isEqualTo(StopReason.Kind.FAILED);
            assertThat(node.isClosed()).isTrue();
        });
    }

    @Test
    void a_node_that_is_removed_while_it_closes_stops_as_removed() {
        run(3, () -> {
            stallMoves();
            world.spawn("close", () -> node.close(Duration.ofMinutes(5)));
            world.sleep(SECOND);
            isolate();
            world.await("the node is removed", () -> !state().removed().isEmpty());

            cluster.network().heal();

            assertThat(stopKind()).isEqualTo(StopReason.Kind.REMOVED);
        });
    }

    @Test
    void a_node_without_data_stays_a_member_for_its_running_calls() {
        run(3, () -> {
            beginUpdate(Duration.ofSeconds(20));

            world.spawn("close", () -> node.close(Duration.ofMinutes(1)));
            world.sleep(Duration.ofSeconds(18));

            assertThat(state().members()).hasSize(3);
            assertThat(stopKind()).isEqualTo(StopReason.Kind.CLOSED);
            assertThat(cluster.node(1)
                            .bucket("values", Codec.int32(), Codec.int32())
                            .get(1))
                    .contains(1);
        });
    }

    @Test
    void a_node_announces_its_end_at_once_but_says_goodbye_only_after_its_running_calls() {
        isEphemeral = false;
        run(3, () -> {
            beginUpdate(Duration.ofSeconds(4));

            world.spawn("close", node::close);
            world.sleep(SECOND);

            NodeMonitor peer = cluster.node(1).protocol().monitor();
            assertThat(peer.departures().closing())
                    .containsExactly(node.protocol().id());
            assertThat(peer.isReachable(node.protocol().id())).isTrue();
        });
    }

    @Test
    void a_node_that_is_not_ephemeral_begins_no_handover() {
        isEphemeral = false;
        run(3, () -> {
            node.beginHandover();
            world.sleep(SECOND);

            assertThat(state().has(node.protocol().id(), Member.MembershipStatus.ACTIVE))
                    .isTrue();
        });
    }

    @Test
    void a_node_that_has_begun_its_handover_does_not_report_that_another_may_stop() {
        run(3, () -> {
            node.beginHandover();
            world.sleep(SECOND);
            cluster.node(1).awaitNextMayStop(Duration.ofMinutes(2));

            assertThatThrownBy(() -> node.awaitNextMayStop(SECOND)).hasMessageContaining("0 slots are left");
        });
    }

    @Test
    void a_leave_fails_if_the_node_closes_before_its_data_has_moved() {
        isEphemeral = false;
        run(1, () -> {
            stallMoves();
            CompletableFuture<Void> left = node.leaveAsync();
            world.sleep(SECOND);
            node.close(SECOND);
            world.await("the leave has ended", left::isDone);

            assertThatThrownBy(left::join).hasMessageContaining("before it had transferred all its data");
        });
    }

    @Test
    void a_newcomer_is_not_ready_without_its_data_even_after_a_power_loss() {
        run(3, () -> {
            SimulatedHost joiner = joinWithStalledMoves();
            joiner.crashAndLoseAllUnsynced();
            joiner.startIfDown();
            world.sleep(Duration.ofSeconds(25));

            assertThat(cluster.node(3).isEphemeralNewcomer()).isTrue();
            assertThat(cluster.node(3).ready()).isNotDone();
        });
    }

    @Test
    void a_newcomer_whose_start_is_interrupted_leaves_before_it_stops() {
        run(3, () -> {
            SimulatedHost joiner = joinWithStalledMoves();
            joiner.permitLeaving();

            Thread.currentThread().interrupt();
            assertThatThrownBy(cluster.node(3)::awaitReady).hasMessageContaining("was interrupted");

            assertThat(Thread.interrupted()).isTrue();
            assertThat(state().has(joiner.id(), Member.MembershipStatus.ACTIVE)).isFalse();
        });
    }

    @Test
    void an_ephemeral_node_that_is_still_a_member_does_not_join_afresh() {
        VirtualTime.run(world -> {
            SimulatedCluster single = world.cluster("simulated")
                    .nodes(1)
                    .options(config -> config.with(NodeOptions.EPHEMERAL, true))
                    .start();

            single.stop(0);

            assertThat(single.node(0).canJoinAfresh()).isFalse();
        });
    }

    @Test
    void a_node_that_is_not_ephemeral_does_not_join_afresh_after_it_has_left() {
        try (TestCluster pair = TestCluster.builder(2).partitions(2).start()) {
            EmbeddedNode node = (EmbeddedNode) pair.node(1);

            pair.leave(1);

            assertThat(node.canJoinAfresh()).isFalse();
        }
    }

    private SimulatedHost joinWithStalledMoves() throws InterruptedException {
        stallMoves();
        SimulatedHost joiner = cluster.registry().all().get(3);
        joiner.putInService(cluster.joiningConfig(3, cluster.hosts(), Optional.empty()));
        joiner.startIfDown();
        world.await("the newcomer is admitted", joiner::isReady);
        world.sleep(SECOND);
        return joiner;
    }

    private void run(int replicas, World.Task script) {
        VirtualTime.run(started -> {
            world = started;
            cluster = world.cluster("simulated")
                    .options(config -> config.with(NodeOptions.ZONE, "")
                            .with(NodeOptions.PARTITIONS, 4)
                            .with(NodeOptions.PERSISTENT, false)
                            .with(NodeOptions.EPHEMERAL, isEphemeral)
                            .with(HostOptions.START_TIMEOUT, Duration.ofSeconds(30)))
                    .start();
            node = cluster.node(0);
            node.createBucket(
                    "values", BucketOptions.builder().replicas(replicas).build());
            script.run();
        });
    }

    private CompletableFuture<Void> beginClose() {
        return world.spawn("close", () -> node.close(SECOND));
    }

    private void beginUpdate(Duration work) throws InterruptedException {
        Bucket<Integer, Integer> values =
                node.bucket("values", Codec.int32(), Codec.int32()).timeout(Duration.ofMinutes(1));
        CompletableFuture<Void> done = world.spawn("work", () -> world.sleep(work));
        world.spawn(
                "update",
                () -> values.update(1, old -> {
                    world.home().platform().join(done);
                    return 1;
                }));
        world.sleep(SECOND);
    }

    private void stallMoves() {
        cluster.network()
                .holdMessages((sender, message) ->
                        message instanceof MoveMessage ? Duration.ofHours(1).toNanos() : 0);
    }

    private void isolate() {
        List<SimulatedHost> hosts = cluster.hosts();
        cluster.network().cut(hosts.subList(0, 1), hosts.subList(1, 3));
        cluster.network().cut(hosts.subList(1, 3), hosts.subList(0, 1));
    }

    private StopReason.Kind stopKind() throws InterruptedException {
        CompletableFuture<StopReason> stopped = node.stopped().toCompletableFuture();
        world.await("the node has stopped", stopped::isDone);
        return stopped.join().kind();
    }

    private ClusterState state() {
        return cluster.registry().newestState().orElseThrow();
    }
}
