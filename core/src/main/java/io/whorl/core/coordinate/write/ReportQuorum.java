package io.whorl.core.coordinate.write;

import io.whorl.core.quorum.SlotTally;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import java.util.ArrayList;
import java.util.List;

/**
 * The reports that a write still needs from the replica nodes of its first slots, after the slots have changed.
 *
 * <p>A replica reports what it held when it first learned of the write. The new owner of a slot may have learned of the
 * write while it was still being filled, so its acknowledgement is a copy, but says nothing about earlier writes. Those are
 * on a majority of the first slots. Half of these slots, rounded up, therefore have to report, in any attempt.
 *
 * <p>The old owner cannot report after the move. If another replica node is down too, an {@link OlderValueCheck} takes the
 * place of the missing reports.
 */
final class ReportQuorum {
    private final List<NodeId> unreported;
    private int missing;

    /** The state of the current attempt's {@link OlderValueCheck}. */
    private CheckState check = CheckState.NOT_BEGUN;

    private enum CheckState {
        NOT_BEGUN,
        RUNNING,
        ENDED
    }

    /**
     * @param firstSlots the slots to which the write was first sent
     * @param firstTally the count for those slots. A write with a lower quorum needs no more reports than that
     * @param coordinator counts as reported, because the write has seen what its replica holds
     */
    ReportQuorum(ReplicaSlots firstSlots, SlotTally firstTally, NodeId coordinator) {
        this.unreported = new ArrayList<>(firstSlots.readers());
        this.missing = Math.min(firstTally.required(), (firstSlots.readSlotCount() + 1) / 2);
        onAcknowledged(coordinator);
        firstTally.acknowledgers().forEach(this::onAcknowledged);
    }

    void onAcknowledged(NodeId node) {
        if (unreported.remove(node)) {
            missing--;
        }
    }

    boolean isReached() {
        return missing <= 0;
    }

    /** Returns true if the nodes that the current attempt still waits for can supply the missing reports. */
    boolean isPossible(SlotTally tally) {
        return unreported.stream().filter(tally::isOutstanding).count() >= missing;
    }

    /** Called when the slots have changed again. The new attempt gets its own check, unless one has already succeeded. */
    void onRestart() {
        check = CheckState.NOT_BEGUN;
    }

    /** Returns true once in each attempt. */
    boolean tryBeginCheck() {
        if (check != CheckState.NOT_BEGUN) {
            return false;
        }
        check = CheckState.RUNNING;
        return true;
    }

    boolean isChecking() {
        return check == CheckState.RUNNING;
    }

    void onChecked(boolean isClear) {
        check = CheckState.ENDED;
        if (isClear) {
            missing = 0;
        }
    }
}
