package io.whorl.internal.changes;

import io.whorl.core.changes.ChangeToken;
import io.whorl.core.changes.FollowPosition;
import io.whorl.core.changes.FollowScope;
import io.whorl.core.version.DotSet;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;

/**
 * The positions from which a successor of a {@link KeyEventStream} resumes. The dots of a position cover only what the
 * subscriber has handled, whereas its floor covers all that the subscriber may have received. Changed only on the feed's
 * thread.
 */
final class HandledPositions {
    private final FollowScope scope;

    // By the index of the partition within the scope.
    private final FollowPosition[] delivered;
    private final AtomicReferenceArray<FollowPosition> handled;

    /** The floors that are ahead of {@link #delivered}; null where {@link #raiseFloor} has set none. */
    private final DotSet[] raisedFloors;

    HandledPositions(FollowScope scope) {
        this.scope = scope;
        this.delivered = new FollowPosition[scope.partitions()];
        Arrays.fill(delivered, FollowPosition.UNKNOWN);
        this.handled = new AtomicReferenceArray<>(delivered);
        this.raisedFloors = new DotSet[scope.partitions()];
    }

    /** Takes the positions of a token that covers the scope, before the feed starts. */
    void startAt(ChangeToken token) {
        for (int index = 0; index < handled.length(); index++) {
            handled.set(index, token.positions().get(scope.firstPartition() - token.firstPartition() + index));
        }
    }

    /** Called when all changes up to a position have been offered to the subscriber. */
    void onDelivered(int partition, FollowPosition position) {
        delivered[partition - scope.firstPartition()] = position;
    }

    /**
     * Sets the floor of changes that have yet to be delivered.
     *
     * @param floor null after a rollback
     */
    void raiseFloor(int partition, DotSet floor) {
        raisedFloors[partition - scope.firstPartition()] = floor;
        if (floor != null) {
            setFloor(partition - scope.firstPartition(), floor);
        }
    }

    /** @param isHandled whether the subscriber has returned for all that was delivered of the partition */
    void advance(int partition, boolean isHandled) {
        int index = partition - scope.firstPartition();
        FollowPosition latest = delivered[index];
        DotSet floor = raisedFloors[index] == null ? latest.floor() : raisedFloors[index];
        if (!latest.known()) {
            handled.set(index, latest);
        } else if (isHandled) {
            handled.set(index, floor == latest.floor() ? latest : new FollowPosition(latest.dots(), floor, true));
        } else {
            setFloor(index, floor);
        }
    }

    private void setFloor(int index, DotSet floor) {
        FollowPosition earlier = handled.get(index);
        if (earlier.known() && earlier.floor() != floor) {
            handled.set(index, new FollowPosition(earlier.dots(), floor, true));
        }
    }

    /** Returns the position of each partition of the scope. Can be called on any thread. */
    List<FollowPosition> toList() {
        return IntStream.range(0, handled.length()).mapToObj(handled::get).toList();
    }
}
