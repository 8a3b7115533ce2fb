package io.whorl.testkit.simulation.checks;

import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/**
 * Checks guarantees P1 to P3 after the cluster has settled. The values of a key follow from which write events its
 * replicas have seen, and from what each of those events had seen:
 *
 * <ul>
 *   <li>A put that the replicas have seen, and that no other event had seen, must be present.
 *   <li>A put may be present or absent if all events that had seen it were lost, to a power loss or with a disk.
 *   <li>A put must be absent if a surviving put or delete had seen it.
 *   <li>An acknowledged event must be in the seen-set, or have been seen by an event that is. The loss is excused only
 *       if as many disks lost the event as had to acknowledge it.
 * </ul>
 */
public final class EventCheck {
    private final History history;
    private final ViolationLog violations;

    public EventCheck(History history, ViolationLog violations) {
        this.history = history;
        this.violations = violations;
    }

    /**
     * Checks one key.
     *
     * @param seenDots the dots that the key's replicas have seen
     * @param present the dots of the key's siblings
     */
    public void check(KeyHistory key, DotSet seenDots, Collection<Dot> present) {
        DotSet exact = key.exact(seenDots);
        BitSet seen = new BitSet();
        key.events.forEach(event -> seen.set(event.number, exact.contains(event.dot)));
        BitSet seenByAny = new BitSet();
        BitSet seenBySurvivor = new BitSet();
        for (WriteEvent event : key.events) {
            seenByAny.or(event.seen);
            if (seen.get(event.number)) {
                seenBySurvivor.or(event.seen);
            }
        }
        for (WriteEvent event : key.events) {
            boolean isSeen = seen.get(event.number);
            boolean isPresent = present.contains(event.dot);
            if (isPresent && seenBySurvivor.get(event.number)) {
                WriteEvent survivor = survivingSuccessor(key, event, seen);
                violations.add(
                        survivor.isDelete() ? Checker.CAME_BACK : Checker.FALSE_SIBLING,
                        event + " is still present after " + survivor + ", which had seen it");
            }
            if (isPresent && event.isDelete()) {
                violations.add(Checker.INVENTED_VALUE, "a value is stored under the dot of the delete " + event);
            }
            if (isSeen
                    && !isPresent
                    && !event.isDelete()
                    && !seenByAny.get(event.number)
                    && !history.expirationCheck().mayBeGone(key, event)) {
                violations.add(
                        Checker.LOST_WRITE,
                        event + " is missing, although its dot is in the seen-set and no write replaced it");
            }
            if (event.request.acknowledged
                    && !event.isInBackground
                    && !isSeen
                    && !seenBySurvivor.get(event.number)
                    && !history.hints().anyHostHasHint(event)) {
                checkLostWrite(event);
            }
        }
    }

    /** Returns an event in the seen-set that had seen the given one; a delete if there is one. */
    private static WriteEvent survivingSuccessor(KeyHistory key, WriteEvent event, BitSet seen) {
        List<WriteEvent> successors = key.events.stream()
                .filter(later -> seen.get(later.number) && later.seen.get(event.number))
                .toList();
        return successors.stream().filter(WriteEvent::isDelete).findFirst().orElse(successors.get(0));
    }

    private void checkLostWrite(WriteEvent event) {
        int required = history.requiredAcknowledgements(event);
        boolean excuse = event.excusingHosts().cardinality() >= required;
        if (!excuse) {
            violations.add(
                    Checker.LOST_WRITE,
                    event + " was acknowledged by " + required + " slots and is in no seen-set, but only hosts "
                            + event.excusingHosts()
                            + " lost it");
        } else if (!event.excused) {
            event.excused = true;
            history.countExcusedLoss();
        }
    }
}
