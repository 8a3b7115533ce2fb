package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.util.List;
import java.util.Optional;

/**
 * Checks that data loss is reported when an operator voids guarantee P1: if the last copy of a partition is removed
 * with its member, some node must report the loss. The check inspects all epochs at the end of the run, when every node
 * has had time to report.
 */
public final class LossReportCheck {
    private final HostRegistry hostRegistry;
    private final ViolationLog violations;

    public LossReportCheck(HostRegistry hostRegistry, ViolationLog violations) {
        this.hostRegistry = hostRegistry;
        this.violations = violations;
    }

    /**
     * Checks every transition between consecutive epochs.
     *
     * @param states the states of all epochs, in order
     */
    public void check(Iterable<ClusterState> states) {

        ClusterState newest = hostRegistry.newestState().orElseThrow();
        ClusterState before = null;
        for (ClusterState state : states) {
            // If an epoch was not observed, its changes are unknown.
            if (before != null && before.epoch() + 1 == state.epoch()) {
                check(before, state, newest);
            }
            before = state;
        }
    }

    private void check(ClusterState before, ClusterState after, ClusterState newest) {
        if (after.members().stream().noneMatch(member -> member.status() == Member.MembershipStatus.REMOVED)) {
            return;
        }
        for (BucketDefinition bucket : after.buckets()) {
            for (int partition = 0; partition < after.ring().partitions(); partition++) {
                if (newest.bucket(bucket.number()).isPresent()
                        && lostLastCopy(before, after, bucket, partition)
                        && !isReported(before, bucket, partition)) {
                    violations.add(
                            Checker.LOST_WRITE,
                            "the last copy of partition " + partition + " of bucket '" + bucket.name()
                                    + "' was removed in epoch " + after.epoch()
                                    + ", but no node reported the data loss");
                }
            }
        }
    }

    /** A report names no partitions, but it names the nodes that had the last copies. */
    private boolean isReported(ClusterState before, BucketDefinition bucket, int partition) {
        List<NodeId> readers = before.slots(before.bucket(bucket.number()).orElseThrow(), partition)
                .readers();
        return hostRegistry.all().stream()
                .flatMap(host -> host.reportedLosses().stream())
                .filter(loss -> loss.bucket().equals(bucket.name()))
                .anyMatch(loss -> readers.stream().map(NodeId::toString).anyMatch(loss.holders()::contains));
    }

    private static boolean lostLastCopy(
            ClusterState before, ClusterState after, BucketDefinition bucket, int partition) {
        Optional<BucketDefinition> earlierBucket = before.bucket(bucket.number());
        if (earlierBucket.isEmpty()) {
            return false;
        }
        List<NodeId> readers = before.slots(earlierBucket.get(), partition).readers();
        // A former replica has missed the writes since the move, so its copy does not prevent the loss.
        return !readers.isEmpty() && readers.stream().allMatch(node -> isRemoved(after, node));
    }

    private static boolean isRemoved(ClusterState state, NodeId node) {
        return state.member(node)
                .filter(member -> member.status() != Member.MembershipStatus.REMOVED)
                .isEmpty();
    }
}
