package io.whorl.core.store;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.index.OwnContextIndex;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.store.layout.StoredValueCodec;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSetCodec;
import io.whorl.core.version.MalformedBytesException;
import io.whorl.core.version.RetiredIncarnations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a replica had seen of the actors that it has retired recently. A retirement replaces those dots with a number, so only
 * this history can show which of those writes a follower lacks, and that it has delivered no others.
 *
 * <pre>
 * history    = varint retirement number before the first entry | varint latest retirement number | retirement …
 * retirement = varint number | dot set | u8 1 if records had further dots of its actors in their own contexts
 * </pre>
 *
 * <p>Immutable. A history that is unreadable or out of date costs followers a listing, and nothing else.
 */
public final class RetirementHistory {
    public static final RetirementHistory NONE = new RetirementHistory(0, 0, List.of());

    private static final int MIN_RETIREMENTS = 4;
    private static final int MAX_RETIREMENTS = 1_024;

    private final long since;
    private final long through;

    /** Oldest first. Has no entry for a retirement of actors that this replica has never heard of. */
    private final List<Retirement> retirements;

    /**
     * @param dots the dots that the seen-set had of the retired actors
     * @param contextCursor the cursor that a follower must have reached, because records had further dots of those
     *     actors in their own contexts; 0 if none had
     */
    private record Retirement(long number, DotSet dots, long contextCursor) {}

    private RetirementHistory(long since, long through, List<Retirement> retirements) {
        this.since = since;
        this.through = through;
        this.retirements = List.copyOf(retirements);
    }

    /** Returns the history after a replica with this seen-set and these own contexts has applied a retirement. */
    RetirementHistory with(DotSet seen, OwnContextIndex ownContexts, long number, RetiredIncarnations table) {
        Predicate<Actor> isRetired = actor -> table.isRetired(actor.incarnation(), number);
        boolean onlyInContexts = ownContexts.contexts().values().stream()
                .anyMatch(context -> !seen.containsAll(context.only(isRetired)));
        boolean continues = through == seen.retiredThrough();
        List<Retirement> next = new ArrayList<>(continues ? retirements : List.of());
        DotSet dots = seen.only(isRetired);
        if (onlyInContexts || !dots.isEmpty()) {
            next.add(new Retirement(number, dots, onlyInContexts ? ownContexts.lastNumber() : 0));
        }
        return new RetirementHistory(continues ? since : seen.retiredThrough(), number, next);
    }

    /** Returns the history without the retirements up to the given number. The latest few always stay. */
    RetirementHistory withoutUpTo(long number) {
        int size = retirements.size();
        int first = Math.max(0, size - MAX_RETIREMENTS);
        while (first < size - MIN_RETIREMENTS && retirements.get(first).number <= number) {
            first++;
        }
        return first == 0
                ? this
                : new RetirementHistory(retirements.get(first - 1).number, through, retirements.subList(first, size));
    }

    /**
     * Returns the seen-set in a form from which a follower's set can be subtracted. It lists the dots of the actors that were
     * retired after that set's mark.
     *
     * @param followed a follower's position or floor
     * @return empty if those dots are unknown, or if the follower has other dots of their actors, which are lost
     */
    public Optional<DotSet> unretired(DotSet seen, DotSet followed) {
        if (followed.retiredThrough() >= seen.retiredThrough()) {
            return Optional.of(seen);
        }
        if (followed.retiredThrough() < since || through != seen.retiredThrough()) {
            return Optional.empty();
        }
        DotSet dots = seen.only(actor -> true);
        for (Retirement retirement : retirements) {
            if (retirement.number > followed.retiredThrough()) {
                dots = dots.join(retirement.dots);
            }
        }
        return dots.containsAll(followed.only(seen::covers)) ? Optional.of(dots) : Optional.empty();
    }

    /** Returns true if a later retirement has hidden a change without a logged dot, which the follower has not received. */
    public boolean hidesContexts(DotSet position, long contextCursor) {
        return retirements.stream()
                .anyMatch(next -> next.number > position.retiredThrough() && next.contextCursor > contextCursor);
    }

    /** Returns true if the history has cursors, which are not stored. */
    boolean hasCursors() {
        return hidesContexts(DotSet.empty(), 0);
    }

    /** Returns true if this history serves more followers of a replica with the given seen-set than the other one does. */
    boolean reachesFurtherThan(RetirementHistory other, DotSet seen) {
        return through == seen.retiredThrough() && (other.through != through || since < other.since);
    }

    void write(ReplicaId replica, WriteBatch batch) {
        batch.put(Space.META, ReplicaKeys.retirementHistory(replica), encode());
    }

    /** Returns the bytes that are stored, and sent to a new replica. */
    public byte[] encode() {
        ByteWriter out =
                ChecksumEnvelope.begin(StoredValueCodec.FORMAT, 0).varint(since).varint(through);
        for (Retirement retirement : retirements) {
            DotSetCodec.write(out.varint(retirement.number), retirement.dots);
            out.u8(retirement.contextCursor == 0 ? 0 : 1);
        }
        return ChecksumEnvelope.finish(out);
    }

    static RetirementHistory recover(ReplicaId replica, StorageEngine storage) {
        byte[] stored = StorageFailure.getUnlessCorrupt(
                () -> storage.get(Space.META, ReplicaKeys.retirementHistory(replica)), corruption -> null);
        return stored == null ? NONE : decode(stored);
    }

    /** Returns {@link #NONE} if the bytes are unreadable. */
    static RetirementHistory decode(byte[] encoded) {
        try {
            return read(ChecksumEnvelope.reader(StoredValueCodec.FORMAT, encoded));
        } catch (MalformedBytesException e) {
            return NONE;
        }
    }

    private static RetirementHistory read(ByteReader in) {
        long since = in.varint();
        long through = in.varint();
        List<Retirement> retirements = new ArrayList<>();
        while (in.remaining() > 0) {
            // A cursor is valid within one incarnation, so no follower has reached a stored one.
            retirements.add(new Retirement(in.varint(), DotSetCodec.read(in), in.u8() == 0 ? 0 : Long.MAX_VALUE));
        }
        return new RetirementHistory(since, through, retirements);
    }
}
