package io.whorl.testkit;

import io.whorl.core.ring.state.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits until the nodes of a {@link TestCluster} know the cluster's time. A node that has just started lets no register expire
 * until it has sampled the clocks of a majority.
 */
final class ClockWaiter {
    private static final long POLL_INTERVAL_NANOS = 1_000_000L;

    /** A very slow link never yields a sample. That is no error, so the wait then ends silently. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final List<TestClusterNode> nodes;

    ClockWaiter(List<TestClusterNode> nodes) {
        this.nodes = nodes;
    }

    void await() {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (nodes.stream().anyMatch(this::expectsSamples) && deadline - System.nanoTime() > 0) {
            LockSupport.parkNanos(this, POLL_INTERVAL_NANOS);
        }
    }

    private boolean expectsSamples(TestClusterNode node) {
        return responds(node)
                && !node.protocol().clock().isKnown()
                && node.protocol()
                        .state()
                        .filter(state -> reachesMajority(node, state))
                        .isPresent();
    }

    private boolean reachesMajority(TestClusterNode node, ClusterState state) {
        long reached = nodes.stream()
                .filter(ClockWaiter::responds)
                .filter(peer -> peer == node
                        || node.protocol().isReachable(peer.protocol().id()))
                .count();
        return 2 * reached > state.members().size();
    }

    private static boolean responds(TestClusterNode node) {
        return node.isRunning() && !node.isPaused();
    }
}
