package io.whorl.core.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadinessTrackerTest {
    private final TestWorld world = new TestWorld(1);
    private final List<WorldNode> nodes = world.cluster(3);
    private final WorldNode restarted = nodes.get(0);

    @Test
    void a_node_without_a_majority_waits_for_handshakes_in_progress() {
        world.isolate(restarted);
        restart(true);
        assertThat(restarted.ready).isFalse();

        world.heal();
        world.run(2_000);
        assertThat(restarted.ready).isTrue();
    }

    @Test
    void the_wait_for_handshakes_is_bounded() {
        world.isolate(restarted);
        restart(true);
        world.run(8_000);
        assertThat(restarted.ready).isTrue();
    }

    @Test
    void a_node_with_a_majority_does_not_wait_for_a_silent_member() {
        world.isolate(nodes.get(1));
        restart(true);
        assertThat(restarted.ready).isTrue();
    }

    @Test
    void a_node_with_a_majority_waits_for_tls_handshakes_in_progress() {
        world.isolate(nodes.get(1));
        restarted.slowTls = true;
        restart(true);
        assertThat(restarted.ready).isFalse();

        world.heal();
        world.run(2_000);
        assertThat(restarted.ready).isTrue();
    }

    @Test
    void the_first_node_of_a_restarted_cluster_waits_for_a_majority() {
        nodes.forEach(WorldNode::kill);
        restart(false);
        assertThat(restarted.ready).isFalse();

        nodes.get(1).start();
        world.run(2_000);

        assertThat(restarted.ready).isTrue();
    }

    @Test
    void the_wait_for_a_majority_ends_before_a_short_start_timeout() {
        restarted.options = config -> config.with(NodeOptions.MAX_OPTIONAL_WAIT, Duration.ofMillis(2_500));
        world.isolate(restarted);
        restart(false);
        assertThat(restarted.ready).isTrue();
    }

    @Test
    void half_of_the_members_are_no_majority() {
        WorldNode fourth = world.node(3).contacts(restarted);
        fourth.start();
        world.until(() -> fourth.ready);
        fourth.kill();
        nodes.get(1).kill();
        restart(false);

        assertThat(restarted.ready).isFalse();
    }

    /** Restarts the first node, and lets three seconds pass. */
    private void restart(boolean slowHandshakes) {
        restarted.kill();
        restarted.slowHandshakes = slowHandshakes;
        restarted.start();
        world.run(3_000);
    }
}
