package io.whorl.core.feature.changes;

import io.whorl.core.version.DotSet;

/**
 * The point from which a follower can resume one partition, on any replica.
 *
 * @param dots the dots of the writes that the follower has delivered
 * @param floor everything that the delivered states had seen; contains {@code dots}
 * @param known false if the follower has to list the partition, whatever a dot log could provide
 */
public record FollowPosition(DotSet dots, DotSet floor, boolean known) {
    /** The position before the first listing has ended, and after a rollback. */
    public static final FollowPosition UNKNOWN = new FollowPosition(DotSet.empty(), DotSet.empty(), false);
}
