package io.whorl.testkit;

import io.whorl.api.DurationText;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.RebalanceProgress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Waits until the running nodes are at the same epoch and no slot move is running or pending. */
final class RebalanceWaiter {
    private static final long POLL_INTERVAL_NANOS = 5_000_000L;

    private final List<TestClusterNode> nodes;

    RebalanceWaiter(List<TestClusterNode> nodes) {
        this.nodes = nodes;
    }

    void await(Duration timeout) {
        long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
        Optional<String> pendingWork = findPendingWork();
        while (pendingWork.isPresent()) {
            if (deadline - System.nanoTime() <= 0 || Thread.currentThread().isInterrupted()) {
                throw new AssertionError("the cluster did not finish rebalancing within " + DurationText.of(timeout)
                        + ": " + pendingWork.get());
            }
            LockSupport.parkNanos(this, POLL_INTERVAL_NANOS);
            pendingWork = findPendingWork();
        }
    }

    private Optional<String> findPendingWork() {
        ClusterState previous = null;
        for (TestClusterNode node : nodes) {
            if (node.isRunning()) {
                ClusterState state = node.protocol().state().orElseThrow();
                if (!RebalanceProgress.isStable(state)) {
                    return Optional.of("node " + node.index() + " is at epoch " + state.epoch() + " with "
                            + RebalanceProgress.slotsLeft(state) + " slots to move, "
                            + state.layout().moves() + ", "
                            + state.layout().formerReplicas().size() + " former replicas to drop, members "
                            + state.members());
                }
                if (previous != null && previous.epoch() != state.epoch()) {
                    return Optional.of("node " + node.index() + " is at epoch " + state.epoch()
                            + ", but another node is at epoch " + previous.epoch());
                }
                previous = state;
            }
        }
        if (previous == null) {
            throw new IllegalStateException("no node is running; restart a node before waiting for rebalancing");
        }
        return Optional.empty();
    }
}
