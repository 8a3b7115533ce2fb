package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a node without data finds the cluster that exists, and that two clusters notice each other. */
class SecondClusterTest {
    private final TestWorld world = new TestWorld(3);
    private final List<WorldNode> nodes = List.of(world.node(0), world.node(1), world.node(2));
    private final WorldNode seed = nodes.get(0);

    @Test
    void the_only_contact_point_rejoins_after_a_restart_without_its_data() {
        startInTurn(seed);

        restartSeedEmpty();

        world.until(() -> seed.ready);
        assertThat(clusterOf(seed)).isEqualTo(clusterOf(nodes.get(1)));
    }

    @Test
    void a_new_node_at_a_contact_point_that_has_left_joins_the_cluster() {
        startInTurn(seed);
        seed.change(new ClusterChange.Leave(seed.id()));
        world.until(() -> nodes.get(1).node.state().orElseThrow().members().size() == 2);

        restartSeedEmpty();

        world.until(() -> seed.ready);
        assertThat(clusterOf(seed)).isEqualTo(clusterOf(nodes.get(1)));
    }

    @Test
    void a_node_that_was_told_to_wait_does_not_bootstrap_even_if_that_member_goes_down() {
        seed.options = config -> config.with(NodeOptions.FOUNDING_NODES, 1);
        startInTurn(nodes.toArray(WorldNode[]::new));
        nodes.get(1).kill();

        restartSeedEmpty();
        world.run(20_000);
        nodes.get(2).kill();
        world.run(20_000);
        assertThat(seed.ready).isFalse();

        nodes.subList(1, 3).forEach(WorldNode::start);
        world.until(() -> seed.ready);
        assertThat(clusterOf(seed)).isEqualTo(clusterOf(nodes.get(1)));
    }

    @Test
    void nodes_that_all_restart_empty_bootstrap_although_one_has_met_the_old_cluster() {
        world.cluster(3);
        ClusterId old = clusterOf(seed);
        nodes.get(1).kill();
        restartSeedEmpty();
        world.run(5_000);

        nodes.get(2).kill();
        for (WorldNode node : nodes.subList(1, 3)) {
            node.storage = new TestStorage();
            node.start();
        }

        world.until(() -> nodes.stream().allMatch(node -> node.ready));
        assertThat(clusterOf(seed)).isNotEqualTo(old).isEqualTo(clusterOf(nodes.get(2)));
    }

    @Test
    void the_only_contact_point_bootstraps_within_a_short_start_timeout() {
        seed.options = config -> config.with(NodeOptions.MAX_OPTIONAL_WAIT, Duration.ofMillis(500));

        seed.contacts(seed).start();
        world.run(600);

        assertThat(seed.ready).isTrue();
    }

    @Test
    void both_clusters_report_the_other_until_one_is_given_up() {
        startInTurn(seed);
        world.isolate(seed);
        restartSeedEmpty();
        world.until(() -> seed.ready);

        world.heal();
        world.run(60_000);
        assertAllReportASecondCluster();

        restartSeedEmpty();
        world.until(() -> seed.ready);
        assertThat(nodes)
                .allMatch(node -> node.node.monitor().membershipProblems().isEmpty());
    }

    @Test
    void nodes_that_have_run_alone_notice_each_other_behind_one_host_name() {
        Address service = new Address("service", 1);
        world.resolver = (node, name) -> name.equals(service)
                ? nodes.stream().map(other -> other.address).toList()
                : List.of();
        startInTurn();

        for (WorldNode node : nodes) {
            node.kill();
            node.contacts = List.of(service);
            node.start();
        }
        world.run(60_000);

        assertAllReportASecondCluster();
    }

    private void assertAllReportASecondCluster() {
        assertThat(nodes)
                .allSatisfy(node -> assertThat(node.node.monitor().membershipProblems())
                        .singleElement()
                        .asString()
                        .contains("a second cluster is running", "bootstrapped separately"));
    }

    private void startInTurn(WorldNode... contactPoints) {
        for (WorldNode node : nodes) {
            node.contacts(contactPoints).start();
            world.until(() -> node.ready);
        }
        world.run(1_000);
    }

    private void restartSeedEmpty() {
        seed.kill();
        world.run(20_000);
        seed.storage = new TestStorage();
        seed.start();
    }

    private static ClusterId clusterOf(WorldNode node) {
        return node.node.state().orElseThrow().id();
    }
}
