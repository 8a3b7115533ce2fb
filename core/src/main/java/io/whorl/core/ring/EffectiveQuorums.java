package io.whorl.core.ring;

import io.whorl.api.BucketOptions;

/**
 * The effective N, R and W of a bucket in a cluster of a given size.
 *
 * <p>If the cluster has fewer than N members, the effective N is the number of members, whether they are reachable or
 * not. R and W are capped at that number.
 *
 * @param count the number of slots per partition: min(N, members)
 * @param readQuorum R, at most {@code count}
 * @param writeQuorum W, at most {@code count}
 */
public record EffectiveQuorums(int count, int readQuorum, int writeQuorum) {

    /**
     * Checks that the quorums can be met.
     *
     * @throws IllegalArgumentException if a number is below 1, or a quorum is above {@code count}
     */
    public EffectiveQuorums {
        if (readQuorum < 1 || writeQuorum < 1 || readQuorum > count || writeQuorum > count) {
            throw new IllegalArgumentException("quorums must be between 1 and the number of slots, but were R="
                    + readQuorum + ", W=" + writeQuorum + " of " + count);
        }
    }

    /**
     * Returns the bucket's N, R and W, capped at the number of members.
     *
     * @throws IllegalArgumentException if {@code memberCount} is below 1
     */
    public static EffectiveQuorums of(BucketOptions options, int memberCount) {
        int count = Math.min(options.replicas(), memberCount);
        return new EffectiveQuorums(
                count, Math.min(options.readQuorum(), count), Math.min(options.writeQuorum(), count));
    }
}
