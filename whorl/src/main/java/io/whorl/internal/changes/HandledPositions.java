package io.whorl.internal.changes;

import io.whorl.core.feature.changes.ChangeToken;
import io.whorl.core.feature.changes.FollowPosition;
import io.whorl.core.feature.changes.FollowScope;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSet.DotSetBuilder;
import java.util.Arrays;
import java.util.List;

/**
 * The positions from which a successor of a {@link KeyEventStream} resumes. The dots of a position cover only what the
 * subscriber has handled, whereas its floor covers all that the subscriber may have received. Thread-safe.
 *
 * <p>A position advances in two ways. After a result of the follower, it becomes the follower's position, without the dots of
 * the keys that have failed. In between, it gains the dots of each handled key, because a result can be minutes of work.
 */
final class HandledPositions {
    /** Keys are not handled in the order of their dots. A gap takes about four bytes of a token. */
    private static final int MAX_GAPS = 4_096;

    private final FollowScope scope;

    // By the index of the partition within the scope.
    private final FollowPosition[] delivered;
    private final FollowPosition[] handled;

    /** The dots that {@link #advance} has set last. The follower repeats its position during a listing. */
    private final DotSet[] advancedTo;

    /** The dots of the keys that were handled since, until {@link #toList} adds them; null for none. */
    private final DotSetBuilder[] gained;

    /** The floors that are ahead of {@link #delivered}; null where {@link #raiseFloor} has set none. */
    private final DotSet[] raisedFloors;

    private final int[] gaps;
    private int totalGaps;

    HandledPositions(FollowScope scope) {
        this.scope = scope;
        this.delivered = new FollowPosition[scope.partitions()];
        Arrays.fill(delivered, FollowPosition.UNKNOWN);
        this.handled = delivered.clone();
        this.advancedTo = new DotSet[scope.partitions()];
        this.gained = new DotSetBuilder[scope.partitions()];
        this.raisedFloors = new DotSet[scope.partitions()];
        this.gaps = new int[scope.partitions()];
    }

    /** Takes the positions of a token that covers the scope, before the feed starts. */
    synchronized void startAt(ChangeToken token) {
        for (int index = 0; index < handled.length; index++) {
            handled[index] = token.positions().get(scope.firstPartition() - token.firstPartition() + index);
        }
    }

    /** Called when all changes up to a position have been offered to the subscriber. */
    synchronized void onDelivered(int partition, FollowPosition position) {
        delivered[partition - scope.firstPartition()] = position;
    }

    /**
     * Sets the floor of changes that have yet to be delivered.
     *
     * @param floor null after a rollback
     */
    synchronized void raiseFloor(int partition, DotSet floor) {
        raisedFloors[partition - scope.firstPartition()] = floor;
        if (floor != null) {
            setFloor(partition - scope.firstPartition(), floor);
        }
    }

    /** Called before a page of a listing that needs no {@code Missed}. A group knows the floor of the last page. */
    synchronized void onInitialPage(int partition) {
        int index = partition - scope.firstPartition();
        if (!handled[index].known() && raisedFloors[index] != null) {
            handled[index] = new FollowPosition(DotSet.empty(), raisedFloors[index], true);
        }
    }

    /** Called when the subscriber has returned for a change with these dots. */
    synchronized void onHandled(int partition, DotSet dots) {
        int index = partition - scope.firstPartition();
        if (handled[index].known()) {
            gained[index] = (gained[index] == null ? DotSet.builder() : gained[index]).join(dots);
        }
    }

    /** Returns true if a position can leave out a change with these dots. A retirement mark cannot be split. */
    synchronized boolean canLeaveOut(int partition, DotSet dots) {
        DotSet latest = delivered[partition - scope.firstPartition()].dots();
        return !dots.isEmpty() && latest.minus(dots).intersect(dots).isEmpty();
    }

    /** @param unhandled the dots that the position must leave out; null if it cannot advance */
    synchronized void advance(int partition, DotSet unhandled) {
        int index = partition - scope.firstPartition();
        FollowPosition latest = delivered[index];
        DotSet floor = raisedFloors[index] == null ? latest.floor() : raisedFloors[index];
        DotSet dots = unhandled == null ? null : latest.dots().minus(unhandled);
        if (!latest.known()) {
            replace(index, latest);
        } else if (dots != null && !dots.equals(advancedTo[index]) && (unhandled.isEmpty() || fits(index, dots))) {
            replace(index, new FollowPosition(dots, floor, true));
        } else {
            setFloor(index, floor);
        }
    }

    private void replace(int index, FollowPosition position) {
        handled[index] = position;
        advancedTo[index] = position.known() ? position.dots() : null;
        gained[index] = null;
        countGaps(index);
    }

    private void setFloor(int index, DotSet floor) {
        FollowPosition earlier = handled[index];
        if (earlier.known() && earlier.floor() != floor) {
            handled[index] = new FollowPosition(earlier.dots(), floor, true);
        }
    }

    private boolean fits(int index, DotSet dots) {
        return totalGaps - gaps[index] + gapsOf(dots) <= Math.max(MAX_GAPS, totalGaps);
    }

    private void countGaps(int index) {
        int count = gapsOf(handled[index].dots());
        totalGaps += count - gaps[index];
        gaps[index] = count;
    }

    private static int gapsOf(DotSet dots) {
        return dots.ranges().size() - dots.actorCount();
    }

    /** Returns the position of each partition of the scope. */
    synchronized List<FollowPosition> toList() {
        for (int index = 0; index < handled.length; index++) {
            if (gained[index] != null) {
                DotSet dots = handled[index].dots().join(gained[index].build());
                gained[index] = null;
                if (fits(index, dots)) {
                    handled[index] =
                            new FollowPosition(dots, handled[index].floor().join(dots), true);
                    countGaps(index);
                }
            }
        }
        return List.of(handled);
    }
}
