package io.whorl.core.feature.changes;

import io.whorl.core.message.value.Failure;
import java.util.List;

/**
 * Receives what a {@link Follower} learns. Unless they say otherwise, the methods are called on the follower's lane. The follower sends the next
 * query for a partition only after they have returned, which is the only backpressure that it needs.
 */
public interface ChangeListener {
    /** Receives the present states of some keys of a partition. The list is not empty. */
    void onChanges(int partition, List<KeyChange> changes);

    /**
     * Called before the first page of a listing. Until {@link #onListingEnd}, the partition's changes are pages of that
     * listing. If the listing has to start over, this method is called again.
     */
    default void onListingStart(int partition, ListingCause cause) {}

    /**
     * Called after the last page of a listing. A listener that lists {@linkplain FollowScope.ListingContent#ALL all keys}
     * is not called while the partition has a loss that no operator has accepted; another listing follows then.
     */
    default void onListingEnd(int partition, ListingCause cause) {}

    /** Called when everything up to a new position of the partition has been delivered. */
    default void onPosition(int partition, FollowPosition position) {}

    /**
     * Returns for how long the listener has held changes that it has received but could not pass on. Called on any thread.
     */
    default long lagNanos() {
        return 0;
    }

    /** Called last, if the follower ends without being stopped: its bucket or cluster is gone, or its node has closed. */
    default void onEnd(Failure failure) {}
}
