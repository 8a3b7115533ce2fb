package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.Envelope;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.Member;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiscoveryTest {
    private static final Address SERVICE = new Address("service", 1);

    private final TestWorld world = new TestWorld(1);
    private WorldNode lowest;
    private WorldNode second;
    private WorldNode third;

    @Test
    void a_node_asks_to_join_only_when_its_identity_is_durable() {
        WorldNode joiner = world.node(1).contacts(world.cluster(1).get(0));
        joiner.storage.holdsSyncs = true;
        joiner.start();
        world.run(1_000);
        assertThat(world.count(ClusterMessage.DiscoverCluster.class)).isZero();

        joiner.storage.holdsSyncs = false;
        joiner.storage.finishSyncs();
        world.until(() -> joiner.ready);
    }

    @Test
    void a_node_that_reaches_a_cluster_does_not_vote_for_a_new_one() {
        WorldNode member = world.cluster(1).get(0);
        WorldNode collector = world.node(1);
        world.cut(collector, member);
        world.loses = sent -> sent.to() == member;
        collector.contacts(collector, world.node(2)).start();
        world.node(2).contacts(collector, member).start();

        world.run(10_000);

        assertThat(world.count(ClusterMessage.StillDiscovering.class)).isPositive();
        assertThat(votedFor()).isEmpty();
    }

    @Test
    void a_vote_goes_to_a_second_collector_only_after_the_first_has_given_up() {
        startBehindOneName();
        announce(second, true);
        announce(third, true);
        assertThat(votedFor()).containsExactly(second);

        announce(second, false);
        announce(third, true);
        assertThat(votedFor()).containsExactly(second, third);
    }

    @Test
    void a_collector_accepts_no_vote_once_it_has_given_its_own() {
        startBehindOneName();
        world.loses = sent -> !sent.is(ClusterMessage.DiscoverCluster.class);
        world.run(5_000);
        announce(second, true);
        world.run(5_000);
        announce(second, true);
        assertThat(votedFor()).containsExactly(second);

        for (WorldNode voter : List.of(second, third)) {
            receive(voter, new ClusterMessage.Vote(Member.of(voter.id(), voter.address), SERVICE.toString()));
        }

        assertThat(new MembershipStore(lowest.storage).hasState()).isFalse();
    }

    /** Starts three connected nodes, whose messages are lost. */
    private void startBehindOneName() {
        List<WorldNode> nodes = new ArrayList<>(List.of(world.node(0), world.node(1), world.node(2)));
        List<Address> addresses = nodes.stream().map(node -> node.address).toList();
        world.resolver = (node, name) -> name.equals(SERVICE) ? addresses : List.of();
        world.loses = sent -> true;
        for (WorldNode node : nodes) {
            node.contacts = List.of(SERVICE);
            node.start();
        }
        world.run(1_000);
        nodes.sort(Comparator.comparing(WorldNode::id));
        lowest = nodes.get(0);
        second = nodes.get(1);
        third = nodes.get(2);
    }

    private void announce(WorldNode from, boolean collectsVotes) {
        receive(from, new ClusterMessage.StillDiscovering(collectsVotes, SERVICE.toString()));
    }

    private void receive(WorldNode from, ClusterMessage message) {
        lowest.receive(from, new Envelope(0, 0, message));
        world.run(0);
    }

    private List<WorldNode> votedFor() {
        return world.sent.stream()
                .filter(sent -> sent.is(ClusterMessage.Vote.class))
                .map(TestWorld.SentMessage::to)
                .toList();
    }
}
