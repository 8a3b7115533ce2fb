package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.handshake.Hello;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.spi.Transport;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node joins only a cluster to which its own contact points lead, whichever nodes dial it. */
class StrangerGuardTest {
    private static final Address SERVICE = new Address("service", 1);

    private final Map<WorldNode, List<Address>> lookups = new HashMap<>();
    private final TestWorld world = new TestWorld(5);

    @Test
    void a_new_cluster_forms_at_a_contact_point_of_an_old_one() {
        start(0, 2, 0, 1, 2);
        start(1, 2, 0, 1, 2);
        awaitCluster(0, 1);

        start(2, 2, 2, 3);
        start(3, 2, 2, 3);

        awaitCluster(2, 3);
        assertThat(problems(2)).isEmpty();
        assertThat(problems(0)).singleElement().asString().contains("a second cluster is running");
        world.node(2).kill();
        world.run(20_000);
        assertThat(problems(0)).isEmpty();
    }

    @Test
    void a_node_waits_for_its_own_cluster_while_another_one_dials_it() {
        start(0, 1, 0, 2);
        start(2, 1, 1);
        start(1, 1);

        awaitCluster(1, 2);
        assertThat(problems(2)).isEmpty();
    }

    @Test
    void a_stranger_that_dials_in_before_its_own_bootstrap_does_not_recruit_a_node() {
        start(2, 1, 3);
        start(0, 2, 0, 1, 2);
        start(1, 2, 0, 1, 2);
        start(3, 1);

        awaitCluster(0, 1);
        awaitCluster(2, 3);
    }

    @Test
    void a_stranger_with_another_first_contact_point_does_not_fail_the_start() {
        // The stranger must not end before it could respond.
        world.loses = message -> message.from() == world.node(0) && message.is(ClusterMessage.JoinRejected.class);
        start(0, 2, 0, 1);
        start(2, 2, 2, 0);
        world.node(2).kill();
        start(1, 2, 0, 1);

        awaitCluster(0, 1);
    }

    @Test
    void a_contact_point_that_advertises_another_address_is_still_asked_after_it_has_dialed_in() {
        Address forwarded = new Address("forwarded", 1);
        List<Transport.Sink> sinks = new ArrayList<>();
        world.node(0).onTransportStart = sinks::add;
        world.node(1).onTransportStart = sinks::add;
        start(0, 2, 0);
        configure(1, 2, List.of(forwarded)).start();

        sinks.get(1).checkPeer(sinks.get(0).hello(), Optional.of(forwarded));
        world.connect(world.node(0), world.node(1));

        awaitCluster(0, 1);
    }

    @Test
    void an_outdated_lookup_neither_recruits_a_node_nor_makes_either_cluster_unhealthy() {
        startBehindName(0, 2, 0, 1, 2);
        startBehindName(1, 2, 0, 1, 2);
        awaitCluster(0, 1);

        startBehindName(2, 2, 2);
        startBehindName(3, 2, 2, 3);

        awaitCluster(2, 3);
        assertThat(List.of(0, 1, 2, 3)).allMatch(node -> problems(node).isEmpty());
    }

    @Test
    void an_outdated_lookup_does_not_recruit_the_single_instance_of_another_service() {
        startBehindName(0, 2, 0, 1, 2);
        startBehindName(1, 2, 0, 1, 2);
        awaitCluster(0, 1);

        startBehindName(2, 1, 2);

        awaitCluster(2);
    }

    @Test
    void the_first_node_behind_a_name_is_no_seed_while_it_waits_for_votes() {
        start(0, 1, 0, 1);

        startBehindName(1, 2, 1);
        startBehindName(2, 2, 1, 2);

        awaitCluster(1, 2);
    }

    /** In one of the cases, the last node has the lowest id. */
    @ParameterizedTest
    @CsvSource({"0, 1, 2", "1, 2, 0", "2, 0, 1"})
    void nodes_bootstrap_although_their_lookups_lack_the_last_one(int first, int second, int last) {
        startBehindName(first, 3, first, second);
        startBehindName(second, 3, first, second);
        startBehindName(last, 3, first, second, last);

        awaitCluster(0, 1, 2);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 0"})
    void a_collector_yields_to_one_whose_lookup_lacks_it(int first, int second) {
        behindName(first, 1, first, 2).start();
        behindName(second, 1, first, second, 2).start();

        awaitCluster(0, 1);
    }

    @Test
    void a_seed_that_needs_further_votes_rejoins_after_a_restart_without_its_data() {
        List.of(0, 1, 2).forEach(node -> start(node, 3, 0));
        awaitCluster(0, 1, 2);

        world.node(0).kill();
        world.node(0).storage = new TestStorage();
        world.node(0).start();

        awaitCluster(0, 1, 2);
    }

    @Test
    void a_stranger_does_not_make_a_seed_with_other_members_unhealthy() {
        start(0, 1, 0);
        start(1, 1, 0);
        start(2, 1);
        world.node(2).kill();

        start(2, 1, 0);

        assertThat(problems(2)).hasSize(1);
        assertThat(problems(0)).isEmpty();
    }

    @ParameterizedTest(name = "with contact point {0}")
    @ValueSource(ints = {0, 1})
    void the_replacement_of_a_member_neither_joins_another_cluster_nor_bootstraps_one(int contactPoint) {
        start(0, 1);
        WorldNode replacement = configure(1, 1, addresses(contactPoint));
        replacement.options = config -> config.with(NodeOptions.REJOINS, new ClusterId(1));

        replacement.start();
        world.run(10_000);

        assertThat(replacement.node.state()).isEmpty();
        assertThat(world.node(0).node.state().orElseThrow().members()).hasSize(1);
    }

    @Test
    void a_seed_without_its_data_waits_for_its_cluster_to_dial_it() {
        List.of(0, 1, 2).forEach(node -> start(node, 1, 0));
        world.node(0).kill();
        world.node(0).storage = new TestStorage();
        world.isolate(world.node(0));

        world.node(0).start();
        world.run(2_000);
        world.heal();

        awaitCluster(0, 1, 2);
    }

    @Test
    void only_the_cluster_at_a_contact_point_and_the_former_one_are_accepted() {
        List<Transport.Sink> sinks = new ArrayList<>();
        List.of(0, 1, 2).forEach(node -> world.node(node).onTransportStart = sinks::add);
        start(0, 1);
        start(1, 1);
        WorldNode joiner = configure(2, 1, addresses(3));
        joiner.options = config ->
                config.with(NodeOptions.REJOINS, sinks.get(0).hello().cluster().orElseThrow());
        joiner.start();
        Transport.Sink guard = sinks.get(2);
        Hello other = sinks.get(1).hello();

        assertThat(guard.checkPeer(sinks.get(0).hello(), Optional.empty())).isEmpty();
        assertThat(guard.checkPeer(other, Optional.of(other.address()))
                        .orElseThrow()
                        .reason())
                .contains("have not led to the cluster");
        assertThat(guard.checkPeer(other, Optional.of(world.node(3).address))).isEmpty();
    }

    @Test
    void a_node_with_enough_votes_bootstraps_no_cluster_while_it_is_connected_to_a_silent_member() {
        start(0, 1);
        world.loses = message -> message.to() == world.node(0);
        start(1, 2, 1, 2, 0);
        start(2, 2, 1, 2);

        assertThat(world.count(ClusterMessage.Vote.class)).isPositive();
        assertThat(world.node(1).node.state()).isEmpty();
    }

    /** The dialing node may join another cluster while the connection lasts, and would then admit this one. */
    @ParameterizedTest(name = "with contact point {0}")
    @ValueSource(ints = {0, 2})
    void a_node_does_not_ask_a_stranger_that_has_dialed_in(int contactPoint) {
        start(0, 3, contactPoint);
        start(1, 3, 2, 0);

        assertThat(world.sent)
                .filteredOn(message -> message.is(ClusterMessage.DiscoverCluster.class))
                .extracting(TestWorld.SentMessage::from)
                .containsOnly(world.node(1));
    }

    private void start(int index, int foundingNodes, int... contactPoints) {
        configure(index, foundingNodes, addresses(contactPoints)).start();
        world.run(5_000);
    }

    private void startBehindName(int index, int foundingNodes, int... lookup) {
        behindName(index, foundingNodes, lookup).start();
        world.run(5_000);
    }

    /** Each node has its own lookup of the name, as in different namespaces or with cached results. */
    private WorldNode behindName(int index, int foundingNodes, int... lookup) {
        lookups.put(world.node(index), addresses(lookup));
        world.resolver = (node, name) -> name.equals(SERVICE) ? lookups.get(node) : List.of();
        return configure(index, foundingNodes, List.of(SERVICE));
    }

    private WorldNode configure(int index, int foundingNodes, List<Address> contactPoints) {
        WorldNode node = world.node(index);
        node.contacts = contactPoints;
        node.options = config -> config.with(NodeOptions.FOUNDING_NODES, foundingNodes);
        return node;
    }

    private List<Address> addresses(int... indexes) {
        return Arrays.stream(indexes)
                .mapToObj(index -> world.node(index).address)
                .toList();
    }

    private void awaitCluster(int... indexes) {
        List<WorldNode> nodes = Arrays.stream(indexes).mapToObj(world::node).toList();
        world.until(() -> nodes.stream().allMatch(node -> node.ready || node.startFailure != null));
        world.run(3_000);
        assertThat(nodes).allSatisfy(node -> {
            assertThat(node.startFailure).isNull();
            assertThat(node.node.state().orElseThrow().unremovedIds())
                    .hasSameElementsAs(nodes.stream().map(WorldNode::id).toList());
        });
    }

    private List<String> problems(int index) {
        return world.node(index).node.monitor().membershipProblems();
    }
}
