package io.whorl.core.version;

import static io.whorl.core.version.Ranges.FROM;
import static io.whorl.core.version.Ranges.PART;
import static io.whorl.core.version.Ranges.RUN;
import static io.whorl.core.version.Ranges.TO;
import static io.whorl.core.version.Ranges.WIDTH;

import io.whorl.core.version.MalformedBytesException.Kind;

/**
 * The bytes of sets of dots and of dots. Canonical: equal sets have equal bytes, and bytes that no encoder writes are
 * refused.
 *
 * <pre>
 * set    = varint actors, then ascending by actor:  actor, varint (intervals - 1), interval …
 *          one that says closed as of c: varint (actors + 2^20 + 1), varint c, then the same
 * actor  = i64 run | varint (stint * 2 + role)            role: 0 replica, 1 fallback
 * interval = varint gap | varint (to - from)              gap: from - 1 for the first, else from - (last to) - 2
 * dot    = actor | varint (counter - 1)
 * </pre>
 *
 * Gaps leave out what disjoint and not adjacent intervals cannot have anyway, so every gap is a canonical one.
 */
public final class DotSetCodec {
    private static final int MIN_ACTOR_BYTES = 9; // run and stint
    private static final int MIN_INTERVAL_BYTES = 2;
    private static final int MIN_ENTRY_BYTES = MIN_ACTOR_BYTES + 1 + MIN_INTERVAL_BYTES;

    /** How many bytes a dot takes at least. */
    static final int MIN_DOT_BYTES = MIN_ACTOR_BYTES + 1;

    /** The number of actors that a decoder accepts; a set nears it after a million restarts of writing nodes. */
    static final int MAX_ACTORS = 1 << 20;

    /** What is added to the number of actors when a closing follows. */
    private static final int CLOSED = MAX_ACTORS + 1;

    private DotSetCodec() {}

    /** The bytes of a set. */
    public static byte[] encode(DotSet set) {
        ByteWriter out = new ByteWriter(size(set));
        write(out, set);
        return out.finish();
    }

    /** How many bytes {@link #encode} and {@link #write} make of a set. */
    public static int size(DotSet set) {
        long[] ranges = set.array();
        int actors = actors(ranges);
        int size = set.closed() == 0
                ? ByteWriter.varintSize(actors)
                : ByteWriter.varintSize(actors + (long) CLOSED) + ByteWriter.varintSize(set.closed());
        int end = 0;
        long last = 0;
        for (int at = 0; at < ranges.length; at += WIDTH) {
            if (at == end) {
                end = Ranges.nextActor(ranges, at);
                last = -1;
                size += Long.BYTES
                        + ByteWriter.varintSize(ranges[at + PART])
                        + ByteWriter.varintSize((end - at) / WIDTH - 1);
            }
            size += ByteWriter.varintSize(ranges[at + FROM] - last - 2)
                    + ByteWriter.varintSize(ranges[at + TO] - ranges[at + FROM]);
            last = ranges[at + TO];
        }
        return size;
    }

    private static int actors(long[] ranges) {
        int actors = 0;
        for (int at = 0; at < ranges.length; at += WIDTH) {
            actors += Ranges.isOf(ranges, at - WIDTH, ranges[at + RUN], ranges[at + PART]) ? 0 : 1;
        }
        return actors;
    }

    /**
     * The set of these bytes, all of them.
     *
     * @throws MalformedBytesException if {@link #encode} does not write these
     */
    public static DotSet decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    /**
     * The set of a part of an array, all of it.
     *
     * @param bytes the array
     * @param start the part's first byte
     * @param end the one after its last
     * @throws MalformedBytesException if {@link #encode} does not write these
     * @throws IndexOutOfBoundsException if the array has no such part
     */
    public static DotSet decode(byte[] bytes, int start, int end) {
        ByteReader in = new ByteReader(bytes, start, end);
        DotSet set = read(in);
        in.expectEnd();
        return set;
    }

    /**
     * Writes a set.
     *
     * @throws IllegalStateException if it has more than 2^20 actors, which no reader accepts
     */
    public static void write(ByteWriter out, DotSet set) {
        long[] ranges = set.array();
        int actors = actors(ranges);
        if (actors > MAX_ACTORS) {
            throw new IllegalStateException("a set of dots with " + actors + " actors; expected at most " + MAX_ACTORS);
        }
        if (set.closed() == 0) {
            out.varint(actors);
        } else {
            out.varint(actors + (long) CLOSED).varint(set.closed());
        }
        int end = 0;
        long last = 0;
        for (int at = 0; at < ranges.length; at += WIDTH) {
            if (at == end) {
                end = Ranges.nextActor(ranges, at);
                last = -1;
                out.i64(ranges[at + RUN]).varint(ranges[at + PART]).varint((end - at) / WIDTH - 1);
            }
            out.varint(ranges[at + FROM] - last - 2).varint(ranges[at + TO] - ranges[at + FROM]);
            last = ranges[at + TO];
        }
    }

    /**
     * Reads a set. If it says closed as of a number, it is to be {@linkplain DotSet#resolved resolved} before it is asked.
     *
     * @throws MalformedBytesException if {@link #write} does not write these bytes
     */
    public static DotSet read(ByteReader in) {
        int began = in.offset();
        long head = in.varint(CLOSED + (long) MAX_ACTORS, "a number of actors");
        long closed = head < CLOSED ? 0 : in.varint(Long.MAX_VALUE, "a number of a closing");
        if (head >= CLOSED && closed == 0) {
            throw new MalformedBytesException(Kind.NOT_CANONICAL, "closed as of 0", began, "a number from 1, or none");
        }
        int count = (int) (head < CLOSED ? head : head - CLOSED);
        if (count > in.remaining() / MIN_ENTRY_BYTES) {
            throw new MalformedBytesException(
                    Kind.TOO_SHORT,
                    count + " actors",
                    began,
                    "at most what the remaining " + in.remaining() + " bytes can hold");
        }
        if (count == 0 && closed == 0) {
            return DotSet.empty();
        }
        Ranges.Ascending ranges = new Ranges.Ascending(count * WIDTH);
        for (int i = 0; i < count; i++) {
            int at = in.offset();
            long run = in.i64();
            long part = readPart(in);
            if (!ranges.takes(run, part, 1)) {
                throw new MalformedBytesException(
                        Kind.NOT_CANONICAL, "actor " + Actor.of(run, part), at, "one above " + ranges.lastActor());
            }
            readIntervals(in, run, part, ranges);
        }
        return new DotSet(ranges.toArray(), closed, null);
    }

    private static void readIntervals(ByteReader in, long run, long part, Ranges.Ascending ranges) {
        int began = in.offset();
        long more = in.varint(Integer.MAX_VALUE, "a count of further intervals");
        if (more + 1 > in.remaining() / MIN_INTERVAL_BYTES) {
            throw new MalformedBytesException(
                    Kind.TOO_SHORT,
                    (more + 1) + " intervals",
                    began,
                    "at most what the remaining " + in.remaining() + " bytes can hold");
        }
        long last = -1;
        for (int k = 0; k <= more; k++) {
            // The lowest counter possible here is last + 2; where that is beyond the highest long, nothing fits.
            long room = last < 0 ? Long.MAX_VALUE - 1 : Long.MAX_VALUE - 2 - last;
            if (room < 0) {
                throw new MalformedBytesException(
                        Kind.NOT_CANONICAL, "an interval after counter " + last, in.offset(), "no further one");
            }
            long from = last + 2 + in.varint(room, "a gap between counters");
            last = from + in.varint(Long.MAX_VALUE - from, "a length of an interval");
            ranges.add(run, part, from, last);
        }
    }

    /** Writes a dot. */
    public static void writeDot(ByteWriter out, Dot dot) {
        writeActor(out, dot.actor());
        out.varint(dot.counter() - 1);
    }

    /** How many bytes {@link #writeDot} writes. */
    static int dotSize(Dot dot) {
        return actorSize(dot.actor()) + ByteWriter.varintSize(dot.counter() - 1);
    }

    private static int actorSize(Actor actor) {
        return 8 + ByteWriter.varintSize(actor.stint() * 2L);
    }

    /**
     * Reads a dot.
     *
     * @throws MalformedBytesException if {@link #writeDot} does not write these bytes
     */
    public static Dot readDot(ByteReader in) {
        return new Dot(readActor(in), in.varint(Long.MAX_VALUE - 1, "a counter less one") + 1);
    }

    /** Writes an actor. */
    public static void writeActor(ByteWriter out, Actor actor) {
        out.i64(actor.run()).varint(actor.part());
    }

    /**
     * Reads an actor.
     *
     * @throws MalformedBytesException if {@link #writeActor} does not write these bytes
     */
    public static Actor readActor(ByteReader in) {
        return Actor.of(in.i64(), readPart(in));
    }

    private static long readPart(ByteReader in) {
        return in.varint(Integer.MAX_VALUE * 2L + 1, "a stint and role");
    }
}
