package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.AgreementMessage;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.DataMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.RebalanceProgress;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what becomes of the votes and the places of members that have closed. */
class ClosedMembersTest {
    private static final int KEYS = 20;

    private final List<WorldNode> running = new ArrayList<>();
    private TestWorld world = new TestWorld(4);
    private BucketDefinition bucket;
    private boolean persistent;
    private int nodesPerZone;
    private int nextNumber;

    @Test
    void a_pair_in_memory_restarts_in_turn() {
        start(2);

        for (WorldNode node : List.copyOf(running)) {
            close(node);
            node.storage = new TestStorage();
            join(node);
        }

        assertServedByRunningNodes();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void nodes_in_memory_are_replaced_at_new_addresses_with_the_old_one_stopping_first(int size) {
        start(size);

        for (int step = 0; step < 2 * size; step++) {
            close(running.get(0));
            join(newNode());
            assertServedByRunningNodes();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void nodes_in_memory_are_replaced_at_new_addresses_with_the_new_one_starting_first(int size) {
        start(size);

        for (int step = 0; step <= 2 * size; step++) {
            join(newNode());
            assertServedByRunningNodes();
            close(running.get(0));
        }
    }

    @Test
    void a_node_that_starts_while_a_member_is_closing_takes_its_place() {
        start(3);
        world.holds = message -> message.is(ClusterMessage.GoodbyeAck.class);
        running.remove(0).drainAndExit();
        world.run(100);
        WorldNode next = newNode().contacts(running.get(0));
        next.start();
        world.run(2_000);
        assertThat(next.waitingFor()).contains("is closing");

        world.release();
        running.add(next);

        world.until(() -> next.ready && RebalanceProgress.isStable(state()));
        assertServedByRunningNodes();
    }

    @Test
    void a_node_that_starts_while_a_closing_member_still_waits_for_its_calls_takes_its_place() {
        start(3);
        WorldNode closing = running.remove(0);
        closing.node.prepareDrain();
        world.run(10);

        WorldNode next = newNode().contacts(running.get(0));
        next.start();
        world.run(2_000);
        assertThat(next.ready).isFalse();
        closing.drainAndExit();
        running.add(next);
        world.until(() -> next.ready && RebalanceProgress.isStable(state()));

        assertServedByRunningNodes();
    }

    @Test
    void the_last_of_several_nodes_that_close_at_almost_the_same_time_can_admit_a_successor() {
        for (int seed = 0; seed < 40; seed++) {
            world = new TestWorld(seed);
            running.clear();
            nextNumber = 0;
            start(3 + seed % 5, BucketOptions.builder().replicas(3 + seed % 5).build());
            List<WorldNode> closing = List.copyOf(running.subList(1, running.size()));
            running.removeAll(closing);

            for (WorldNode node : closing) {
                node.drainAndExit();
                world.run(world.random().nextInt(1 + seed / 2));
            }
            world.until(() -> closing.stream().noneMatch(WorldNode::isAlive));
            world.run(100);

            assertThat(state().voters())
                    .as("seed %d", seed)
                    .containsExactly(running.get(0).id());
            join(newNode());
            assertServedByRunningNodes();
        }
    }

    @Test
    void a_closed_member_gives_way_even_if_no_report_has_said_that_it_has_no_directory() {
        world.loses = message -> message.is(DataMessage.class);
        start(3);

        close(running.get(0));
        join(newNode());

        assertServedByRunningNodes();
    }

    @Test
    void the_first_node_of_a_restarted_zone_takes_only_its_own_share() {
        nodesPerZone = 2;
        start(6);
        List<WorldNode> zone = List.copyOf(running.subList(4, 6));
        NodeId first = zone.get(0).id();
        zone.forEach(this::close);
        zone.forEach(node -> node.storage = new TestStorage());

        zone.get(0).start();
        running.add(zone.get(0));
        world.run(90_000);

        assertThat(state().removed()).containsExactly(first);
        join(zone.get(1));
        assertServedByRunningNodes();
    }

    @Test
    void a_closed_member_that_holds_up_the_rebuild_of_a_restarted_one_is_removed() {
        start(5);
        List<WorldNode> closed = List.copyOf(running.subList(3, 5));
        closed.forEach(this::close);
        closed.get(0).storage = new TestStorage();

        closed.get(0).start();
        running.add(closed.get(0));
        world.run(3_000);

        assertThat(state().removed()).hasSize(2);
        world.until(() -> RebalanceProgress.isStable(state()));
        assertServedByRunningNodes();
    }

    @Test
    void nodes_that_all_close_at_once_do_not_wait() {
        start(5);

        running.forEach(WorldNode::drainAndExit);
        world.run(200);

        assertThat(running).noneMatch(WorldNode::isAlive);
    }

    @Test
    void a_node_closes_although_the_voters_cannot_agree() {
        start(3);
        world.loses = message -> message.is(AgreementMessage.class);

        close(running.get(0));

        assertThat(state().voters()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void the_vote_does_not_go_to_a_member_that_has_crashed(int crashed) {
        start(3);
        running.remove(crashed).kill();

        close(running.get(0));

        assertThat(state().voters()).containsExactly(running.get(0).id());
    }

    @Test
    void a_member_in_memory_that_is_only_cut_off_keeps_its_place() {
        start(3);
        WorldNode next = newNode().contacts(running.get(0));
        world.isolate(running.get(2));
        world.run(30_000);

        next.start();
        world.until(() -> next.ready);

        assertThat(state().removed()).isEmpty();
    }

    @Test
    void a_member_with_a_directory_keeps_its_vote_and_place_and_is_reported_once_another_node_joins() {
        persistent = true;
        start(3);
        WorldNode closed = running.get(2);
        close(closed);
        assertThat(problems()).isEmpty();

        newNode().contacts(running.get(0)).start();
        world.run(5_000);

        assertThat(state().voters()).contains(closed.id());
        assertThat(problems()).singleElement().asString().contains("n2:1", "ephemeral");
        join(closed);
        close(closed);
        assertThat(problems()).isEmpty();
    }

    private void start(int size) {
        start(size, BucketOptions.defaults());
    }

    private void start(int size, BucketOptions options) {
        for (int i = 0; i < size; i++) {
            running.add(newNode());
        }
        bucket = world.cluster(size).get(0).bucket("b", options);
        for (int i = 0; i < KEYS; i++) {
            assertThat(running.get(0).put(bucket, "k" + i, "v").failure).isNull();
        }
        world.run(1_000);
    }

    private WorldNode newNode() {
        String zone = nodesPerZone == 0 ? "" : "zone-" + nextNumber / nodesPerZone;
        WorldNode node = world.node(nextNumber++);
        node.options = config -> config.with(NodeOptions.PERSISTENT, persistent).with(NodeOptions.ZONE, zone);
        return node;
    }

    private void join(WorldNode node) {
        node.contacts(running.toArray(WorldNode[]::new)).start();
        running.add(node);
        world.until(() -> node.ready
                && running.stream()
                        .allMatch(member ->
                                RebalanceProgress.isStable(member.node.state().orElseThrow())));
    }

    private void close(WorldNode node) {
        running.remove(node);
        node.drainAndExit();
        world.until(() -> !node.isAlive());
    }

    private void assertServedByRunningNodes() {
        assertThat(state().members())
                .extracting(Member::id)
                .containsExactlyInAnyOrderElementsOf(
                        running.stream().map(WorldNode::id).toList());
        assertThat(problems()).isEmpty();
        for (int i = 0; i < KEYS; i++) {
            assertThat(running.get(running.size() - 1).values(bucket, "k" + i, 0))
                    .containsExactly("v");
        }
    }

    private List<String> problems() {
        return running.get(0).node.monitor().membershipProblems();
    }

    private ClusterState state() {
        return running.get(0).node.state().orElseThrow();
    }
}
