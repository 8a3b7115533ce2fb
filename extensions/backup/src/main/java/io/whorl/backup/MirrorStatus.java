package io.whorl.backup;

import java.time.Duration;
import java.util.Optional;

/**
 * The status of one bucket of a {@link RunningMirror}.
 *
 * @param state what the mirror is doing
 * @param lag for how long the spare may have lacked a change, counted from the start of this mirror at most. It keeps
 *     growing while this mirror does not write, for whatever reason
 * @param written the number of keys that this mirror has written; a key counts each time
 * @param removed the number of deletes that this mirror has applied
 * @param problem why the mirror is {@link MirrorState#RETRYING} or {@link MirrorState#BLOCKED}
 */
public record MirrorStatus(MirrorState state, Duration lag, long written, long removed, Optional<String> problem) {

    /** What a mirror is doing with a bucket. */
    public enum MirrorState {
        /** The mirror is making the first copy, or is catching up after a restart or an outage. */
        COPYING,
        /** The mirror has caught up, and applies changes as they happen. */
        FOLLOWING,
        /** Another mirror writes this bucket, or did so seconds ago. This one takes over when the other stops. */
        STANDING_BY,
        /** One of the clusters, or some of the source's partitions, do not respond. The mirror continues when they do. */
        RETRYING,
        /** The spare's bucket keeps its data, and is not current, until an operator has solved the problem. */
        BLOCKED
    }
}
