package io.whorl.core.ring;

import io.whorl.api.BucketOptions;
import java.util.Optional;

/**
 * Detects a change of a bucket that ends the overlap of its quorums. With R + W &gt; N a read meets every acknowledged write, and with 2 W
 * &gt; N two writes meet each other.
 */
public final class QuorumOverlap {
    private QuorumOverlap() {}

    /** Returns true if the bucket has one of the two overlaps, and would not have it with this N, R and W. */
    public static boolean isLost(BucketOptions before, int replicas, int read, int write) {
        return before.readQuorum() + before.writeQuorum() > before.replicas() && read + write <= replicas
                || 2 * before.writeQuorum() > before.replicas() && 2 * write <= replicas;
    }

    /** Returns what to tell the operator about a change; empty if it loses no overlap. */
    public static Optional<String> warning(String bucket, BucketOptions before, BucketOptions after) {
        int replicas = after.replicas();
        if (!isLost(before, replicas, after.readQuorum(), after.writeQuorum())) {
            return Optional.empty();
        }
        String effect = after.readQuorum() + after.writeQuorum() <= replicas
                ? "a read can miss an acknowledged write"
                : "a write can miss an acknowledged write or delete";
        return Optional.of("the quorums of bucket '" + bucket + "' stop overlapping with this change: with N "
                + replicas + ", R " + after.readQuorum() + " and W " + after.writeQuorum() + ", " + effect
                + ". Unless that is intended, set R and W to " + (replicas / 2 + 1));
    }
}
