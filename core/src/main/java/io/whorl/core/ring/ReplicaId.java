package io.whorl.core.ring;

/**
 * Identifies one replica on a node: the keys of one bucket in one partition. Dots, seen-sets and dot logs are all kept
 * per replica.
 *
 * <p>Ids are ordered by bucket, then by partition.
 *
 * @param bucket the bucket's number, which is the epoch that created it and so at least 1
 * @param partition the partition, from 0
 */
public record ReplicaId(long bucket, int partition) implements Comparable<ReplicaId> {

    /**
     * Validates both numbers.
     *
     * @throws IllegalArgumentException if {@code bucket} is below 1, or {@code partition} is negative or not below
     *     {@link Ring#MAX_PARTITIONS}
     */
    public ReplicaId {
        if (bucket < 1) {
            throw new IllegalArgumentException("a bucket number is an epoch and must be at least 1, but was " + bucket);
        }
        if (partition < 0 || partition >= Ring.MAX_PARTITIONS) {
            throw new IllegalArgumentException(
                    "partition must be between 0 and " + (Ring.MAX_PARTITIONS - 1) + ", but was " + partition);
        }
    }

    /** Orders by bucket, then by partition. */
    @Override
    public int compareTo(ReplicaId other) {
        int byBucket = Long.compare(bucket, other.bucket);
        return byBucket != 0 ? byBucket : Integer.compare(partition, other.partition);
    }

    // Written out for the reason given in NodeId.
    @Override
    public boolean equals(Object other) {
        return other instanceof ReplicaId that && bucket == that.bucket && partition == that.partition;
    }

    @Override
    public int hashCode() {
        return 1_031 * (int) bucket + partition;
    }

    /** Returns {@code bucket/partition}, for logs. */
    @Override
    public String toString() {
        return bucket + "/" + partition;
    }
}
