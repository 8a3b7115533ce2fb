package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.EffectiveQuorums;
import io.whorl.core.version.DotSet;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Checks guarantee P5: with strict quorums and R + W &gt; N, a read that starts after a write was acknowledged returns
 * that write, or a write that had seen it.
 *
 * <p>The guarantee applies to a write and a read that needed no fallback node, if their own quorums add up to
 * more than the number of slots. A stale read is excused, and counted, only while a host lacks a copy that it has lost
 * to a power loss or a disk fault, or if the slots have moved since. If the key's slots move between the two requests,
 * the guarantee applies to requests with at least their bucket's quorums. It does not apply
 * across changes of N, R and W after which a read quorum and a write quorum need not overlap.
 */
public final class RegularityCheck {
    private final ViolationLog violations;
    private final EpochHistory epochs;
    private long checked;
    private long excused;

    RegularityCheck(ViolationLog violations, EpochHistory epochs) {
        this.violations = violations;
        this.epochs = epochs;
    }

    /** Returns the number of pairs of a write and a read that were checked. */
    public long checked() {
        return checked;
    }

    /** Returns the number of pairs in which the read was stale, but excused. */
    public long excused() {
        return excused;
    }

    /** Records an acknowledged write, which the reads that begin later must include. */
    void onAcknowledged(KeyHistory key, WriteEvent event) {
        if (!event.request.hadReplicaQuorum()) {
            return;
        }
        int required = event.request.requestedQuorum();
        for (WriteEvent other : key.requiredWrites) {
            if (other.seen.get(event.number) && other.request.requestedQuorum() >= required) {
                return;
            }
        }
        key.requiredWrites.removeIf(
                other -> event.seen.get(other.number) && other.request.requestedQuorum() <= required);
        key.requiredWrites.add(event);
    }

    /** Called when a read begins. */
    void onReadStarted(KeyHistory key, ClientRequest read) {

        read.requiredWrites = List.copyOf(key.requiredWrites);
        read.restoredWrites = key.requiredWrites.stream()
                .filter(event -> event.hasLostCopy() && event.isRestored())
                .collect(Collectors.toMap(event -> event, event -> event.losses));
    }

    /** Called when a read has returned; {@code history} is the context of its result. */
    void onReadCompleted(KeyHistory key, ClientRequest read, DotSet history) {
        for (WriteEvent event : read.requiredWrites) {
            if (!isAsGoodAsStrict(read, event.request) || !isGuaranteed(event.request, read)) {
                continue;
            }
            checked++;
            if (!includes(key, history, event)) {
                if (!mayMiss(read, event)) {
                    violations.add(
                            Checker.STALE_READ,
                            read + " began after " + event + " was acknowledged, but its context is only " + history
                                    + "; the write was held by hosts " + event.held);
                } else {
                    excused++;
                }
            }
        }
    }

    /** Replicas that are catching up serve sloppy reads too, so a move can hide a write from those. */
    private boolean isAsGoodAsStrict(ClientRequest read, ClientRequest write) {
        return read.isStrict()
                || read.neededNoFallback && (!epochs.slotsHaveMoved() || epochs.overlapOnStableSlots(write, read));
    }

    /** Returns true if a lost copy can explain that the read misses the write. A move can pass the gap on to a new owner. */
    boolean mayMiss(ClientRequest read, WriteEvent write) {
        boolean isRestored = read.restoredWrites.getOrDefault(write, 0) == write.losses
                && (!epochs.slotsHaveMoved() || epochs.overlapOnStableSlots(write.request, read));
        return write.hasLostCopy() && !isRestored;
    }

    /**
     * Returns true if the read is guaranteed to see the write. Their quorums must add up to more than the number of slots.
     * Moves rely on the bucket's quorums to decide how many copies suffice, so a request with a lower quorum forfeits the
     * guarantee once the key's slots move.
     */
    public boolean isGuaranteed(ClientRequest write, ClientRequest read) {

        if (epochs.slotsHaveMoved()) {
            return epochs.readQuorumsOverlapWrites(read.bucket.number())
                            && epochs.optionsOf(read.bucket.number()).stream()
                                    .allMatch(options ->
                                            write.meetsBucketQuorum(options) && read.meetsBucketQuorum(options))
                    || epochs.overlapOnStableSlots(write, read);
        }
        int members = epochs.minMembers(read.bucket.number());
        int slots = EffectiveQuorums.of(read.bucket.options(), members).count();
        return read.requiredResponses(members) + write.requiredResponses(members) > slots;
    }

    private static boolean includes(KeyHistory key, DotSet history, WriteEvent event) {
        if (history.contains(event.dot)) {
            return true;
        }
        for (int later = event.number + 1; later < key.events.size(); later++) {
            WriteEvent other = key.events.get(later);
            if (other.seen.get(event.number) && history.contains(other.dot)) {
                return true;
            }
        }
        return false;
    }
}
