package io.whorl.core.coordinate;

import io.whorl.api.Quorums;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaSlots;
import java.util.Objects;
import java.util.Optional;

/**
 * The options that a caller gives for one request.
 *
 * @param quorum R or W; 0 to use the bucket's; {@link ReplicaSlots#LOCAL_QUORUM} for a majority in the caller's zone
 * @param quorums whether the quorum is strict or sloppy; empty to use the bucket's setting
 * @param timeoutNanos the time after which the request fails
 * @param zones the number of zones that must acknowledge a write, at least 1; capped at the number of zones that the
 *     key's slots are in
 */
public record CoordinatorOptions(int quorum, Optional<Quorums> quorums, long timeoutNanos, int zones) {

    public CoordinatorOptions {
        Objects.requireNonNull(quorums, "quorums");
    }

    /** Creates options without a zone requirement. */
    public CoordinatorOptions(int quorum, Optional<Quorums> quorums, long timeoutNanos) {
        this(quorum, quorums, timeoutNanos, 1);
    }

    /** Returns options with the given quorum (0 for the bucket's) that otherwise use the bucket's settings. */
    public static CoordinatorOptions of(int quorum, long timeoutNanos) {
        return new CoordinatorOptions(quorum, Optional.empty(), timeoutNanos);
    }

    /** Returns these options with another timeout. */
    public CoordinatorOptions withTimeout(long nanos) {
        return new CoordinatorOptions(quorum, quorums, nanos, zones);
    }

    /** Returns true if only the replicas in the caller's zone count. A client sends such a request only to that zone. */
    public boolean isLocal() {
        return quorum == ReplicaSlots.LOCAL_QUORUM;
    }

    /** Returns true if only replica nodes count toward the quorum. The request's setting overrides the bucket's. */
    public boolean isStrict(BucketDefinition bucket) {
        return isLocal() || quorums.orElse(bucket.options().quorums()) == Quorums.STRICT;
    }
}
