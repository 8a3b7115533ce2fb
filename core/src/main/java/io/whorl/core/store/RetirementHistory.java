package io.whorl.core.store;

import io.whorl.core.store.index.OwnContextIndex;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.RetiredIncarnations;
import java.util.ArrayList;
import java.util.List;

/**
 * What a replica had seen of the actors that it has retired most recently. A retirement replaces those dots with a
 * number, so only this history can show that a follower has delivered exactly the writes that the number stands for.
 * It is kept in memory only.
 */
public final class RetirementHistory {
    private static final int MAX_RETIREMENTS = 4;

    /** Oldest first. */
    private List<Retirement> retirements = List.of();

    /**
     * @param previous the retirement number of the seen-set before
     * @param dots the dots that the seen-set had of the retired actors
     * @param contextCursor the cursor that a follower must have reached, because records had further dots of those
     *     actors in their own contexts; 0 if none had
     */
    private record Retirement(long previous, long number, RetiredIncarnations table, DotSet dots, long contextCursor) {}

    /** Records that a replica with this seen-set and these own contexts has applied a retirement. */
    void add(DotSet seen, OwnContextIndex ownContexts, long number, RetiredIncarnations table) {
        boolean onlyInContexts = ownContexts.contexts().values().stream()
                .anyMatch(context -> !seen.containsAll(retiredPart(context, number, table)));
        List<Retirement> latest = new ArrayList<>(
                retirements.subList(Math.max(0, retirements.size() + 1 - MAX_RETIREMENTS), retirements.size()));
        latest.add(new Retirement(
                seen.retiredThrough(),
                number,
                table,
                retiredPart(seen, number, table),
                onlyInContexts ? ownContexts.lastNumber() : 0));
        retirements = latest;
    }

    void clear() {
        retirements = List.of();
    }

    /**
     * Returns a follower's position with the highest retirement number that it is entitled to. A position takes a
     * number if it has the same dots of the retired actors as the replica had, the floor has no others, and the follower
     * has received the records whose own contexts had others.
     */
    public DotSet advance(DotSet position, DotSet floor, long contextCursor) {
        DotSet advanced = position;
        for (Retirement next : retirements) {
            if (next.previous == advanced.retiredThrough()
                    && next.dots.equals(retiredPart(advanced, next.number, next.table))
                    && advanced.containsAll(retiredPart(floor, next.number, next.table))
                    && contextCursor >= next.contextCursor) {
                advanced = advanced.join(DotSet.ofRetired(next.number, next.table));
            }
        }
        return advanced;
    }

    private static DotSet retiredPart(DotSet dots, long number, RetiredIncarnations table) {
        return dots.only(actor -> table.isRetired(actor.incarnation(), number));
    }
}
