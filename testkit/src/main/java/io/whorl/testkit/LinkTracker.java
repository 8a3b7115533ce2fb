package io.whorl.testkit;

import io.whorl.core.message.LivenessMessage.PeerStatus;
import io.whorl.core.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;

/** Tracks which links of a test cluster are cut, and waits until the nodes have noticed. */
final class LinkTracker {
    private static final long POLL_INTERVAL_NANOS = 500_000L;

    private record NodePair(int lower, int higher) implements Comparable<NodePair> {
        static NodePair between(int first, int second) {
            return new NodePair(Math.min(first, second), Math.max(first, second));
        }

        @Override
        public int compareTo(NodePair that) {
            return lower != that.lower ? Integer.compare(lower, that.lower) : Integer.compare(higher, that.higher);
        }
    }

    private final Duration timeout = DefaultTimeouts.forWait();
    private final Set<NodePair> cutLinks = new TreeSet<>();
    private final ZoneLinks zones = new ZoneLinks();

    ZoneLinks zones() {
        return zones;
    }

    void cut(TestClusterNode first, TestClusterNode second) {
        cutLinks.add(NodePair.between(first.machine(), second.machine()));
    }

    void heal() {
        cutLinks.clear();
        zones.heal();
    }

    /** Waits until the node considers a member that is down to be suspect or dead. */
    void awaitSuspected(TestClusterNode node, NodeId member) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (node.protocol().monitor().liveness().stream()
                .anyMatch(liveness -> liveness.member().equals(member) && liveness.status() == PeerStatus.ALIVE)) {
            if (deadline - System.nanoTime() < 0) {
                throw new AssertionError("node " + node.index() + " still considers " + member + " alive after "
                        + timeout.toSeconds() + " s");
            }
            LockSupport.parkNanos(this, POLL_INTERVAL_NANOS);
        }
    }

    /**
     * Waits until each running node reaches exactly the running nodes to which its link is not cut. Opening and closing
     * connections takes a moment, and a test must continue from a known state.
     */
    void awaitConnectivity(List<TestClusterNode> nodes) {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (TestClusterNode source : nodes) {
            for (TestClusterNode target : nodes) {
                if (!target.wasOpened()) {
                    continue;
                }
                NodeId peer = target.protocol().id();
                while (source != target
                        && source.isRunning()
                        && !source.isPaused()
                        && !target.isPaused()
                        && source.protocol().isReachable(peer) != shouldReach(source, target)) {
                    if (deadline - System.nanoTime() < 0) {
                        throw new AssertionError("node " + source.index()
                                + (shouldReach(source, target) ? " did not reach" : " still reached") + " node "
                                + target.index() + " after " + timeout.toSeconds() + " s");
                    }
                    LockSupport.parkNanos(this, POLL_INTERVAL_NANOS);
                }
            }
        }
    }

    /** The result can change during a wait, because a leaving node stops itself. */
    private boolean shouldReach(TestClusterNode source, TestClusterNode target) {
        return target.isRunning()
                && !cutLinks.contains(NodePair.between(source.machine(), target.machine()))
                && !zones.isCut(source.zone(), target.zone());
    }
}
