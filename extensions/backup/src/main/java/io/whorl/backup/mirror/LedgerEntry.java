package io.whorl.backup.mirror;

import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSetCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The states that a key of the spare can have if only mirrors have written it. Times are milliseconds of the spare's
 * cluster time. It is stored as a format byte, followed by the components in their order.
 *
 * @param marks the {@linkplain MirroredBucket#marksOf marks} of the values
 * @param dots the dots of the values in the spare, which reveal a touch or a put of an equal value; empty if not known
 * @param strays {@linkplain MirroredBucket#straysOf stand for} the writes that have not been acknowledged, the newest
 *     last. Such a write can appear at any time, even after later ones
 * @param strayedAt when the newest of those began
 * @param absentFrom from when the key may be absent
 * @param expiry from when the key is certainly absent
 * @param bytes the size of the values, by which reads are grouped
 * @param origin the source's newest write that the key has
 */
record LedgerEntry(
        List<Long> marks,
        DotSet dots,
        List<Long> strays,
        long strayedAt,
        long absentFrom,
        long expiry,
        long bytes,
        LatestWrite origin) {
    /** The entry of a key that no mirror has written, or that a mirror has deleted. It is not stored. */
    static final LedgerEntry ABSENT =
            new LedgerEntry(List.of(), DotSet.empty(), List.of(), 0, 0, 0, 0, LatestWrite.NONE);

    private static final int FORMAT = 1;

    /** Returns the entry of a key that has exactly this state of the source. */
    static LedgerEntry of(KeyCopy copy, List<Long> marks, DotSet dots, long expiry) {
        if (marks.isEmpty()) {
            return ABSENT;
        }
        // All replicas have the writes of a retired actor on disk, so no later history has to prove such a write.
        LatestWrite origin = copy.latest().isListedIn(copy.history())
                ? copy.latest()
                : new LatestWrite(Optional.empty(), copy.latest().timestamp());
        return new LedgerEntry(marks, dots, List.of(), 0, expiry, expiry, copy.heapBytes(), origin);
    }

    /** Returns the entry that admits the states of both. */
    LedgerEntry or(LedgerEntry other) {
        List<Long> allStrays = new ArrayList<>(strays);
        other.strays.forEach(allStrays::remove);
        allStrays.addAll(other.strays);
        return new LedgerEntry(
                Stream.concat(marks.stream(), other.marks.stream()).distinct().toList(),
                DotSet.empty(),
                allStrays,
                Math.max(strayedAt, other.strayedAt),
                Math.min(absentFrom, other.absentFrom),
                Math.max(expiry, other.expiry),
                Math.max(bytes, other.bytes),
                origin.timestamp() > other.origin.timestamp() ? origin : other.origin);
    }

    /** Returns the entry that also admits a state which a mirror is about to replace. */
    LedgerEntry or(SpareState found) {
        return or(new LedgerEntry(
                found.marks(), DotSet.empty(), List.of(), 0, found.expiry(), found.expiry(), 0, LatestWrite.NONE));
    }

    LedgerEntry withStrays(List<Long> writes, long newestAt) {
        return new LedgerEntry(marks, dots, writes, writes.isEmpty() ? 0 : newestAt, absentFrom, expiry, bytes, origin);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter().u8(FORMAT).varint(marks.size());
        marks.forEach(out::i64);
        DotSetCodec.write(out, dots);
        out.varint(strays.size());
        strays.forEach(out::i64);
        out.varint(strayedAt)
                .i64(absentFrom)
                .i64(expiry)
                .varint(bytes)
                .u8(origin.dot().isPresent() ? 1 : 0);
        origin.dot().ifPresent(dot -> DotSetCodec.writeDot(out, dot));
        return out.i64(origin.timestamp()).toByteArray();
    }

    static LedgerEntry decode(byte[] stored) {
        ByteReader in = new ByteReader(stored);
        if (in.u8() != FORMAT) {
            throw new MirrorRejectedException("bucket '" + WriteLedger.BUCKET
                    + "' of the spare was not written by this version's mirror; upgrade the mirror");
        }
        return new LedgerEntry(
                readLongs(in),
                DotSetCodec.read(in),
                readLongs(in),
                in.varint(),
                in.i64(),
                in.i64(),
                in.varint(),
                new LatestWrite(in.u8() == 0 ? Optional.empty() : Optional.of(DotSetCodec.readDot(in)), in.i64()));
    }

    private static List<Long> readLongs(ByteReader in) {
        return Stream.generate(in::i64).limit(in.count(Long.BYTES, "marks")).toList();
    }
}
