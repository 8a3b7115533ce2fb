package io.whorl.core.feature.changes;

import io.whorl.core.ring.Ring;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.DotRange;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSet.DotSetBuilder;
import io.whorl.core.version.DotSetCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The positions of a follower in all of its partitions, from which another follower can resume.
 *
 * <pre>
 * token     = format 1 | i64 cluster | varint bucket | bytes prefix | varint first partition
 *           | varint actors | actor … | varint partitions | position … | CRC32C
 * position  = u8 0 (unknown) | u8 1, dots | u8 2, dots, dots (the part of the floor beyond the position)
 * dots      = the retirement number, as a dot set | varint ranges | range …
 * range     = varint index of the actor | varint (from - 1) | varint (to - from)
 * </pre>
 *
 * The partitions share a few actors, so the table of actors makes a token about a third of the size of its dot sets.
 *
 * @param prefix the beginning of the keys that the follower has delivered
 * @param positions one for each partition from {@code firstPartition} on; decoded dot sets are not resolved
 */
public record ChangeToken(
        long cluster, long bucket, byte[] prefix, int firstPartition, List<FollowPosition> positions) {
    private static final byte FORMAT = 1;
    private static final int UNKNOWN = 0;
    private static final int AT_FLOOR = 1;
    private static final int BELOW_FLOOR = 2;
    private static final int MIN_ACTOR_BYTES = Long.BYTES + 1;
    private static final int MIN_RANGE_BYTES = 3;

    /** Returns the last partition, exclusive. */
    public int endPartition() {
        return firstPartition + positions.size();
    }

    /** Returns the highest retirement number that a position refers to, or 0 if none does. */
    public long newestRetirement() {
        long newest = 0;
        for (FollowPosition position : positions) {
            newest = Math.max(
                    newest,
                    Math.max(position.dots().retiredThrough(), position.floor().retiredThrough()));
        }
        return newest;
    }

    /** Returns the token's bytes. Its positions may be a follower's, or come from {@link #decode}. */
    public byte[] encode() {
        Map<Actor, Integer> actors = new LinkedHashMap<>();
        ByteWriter body = new ByteWriter().varint(positions.size());
        for (FollowPosition position : positions) {
            // An unresolved position was decoded, so its floor has been reduced already.
            boolean isResolved =
                    position.dots().isResolved() && position.floor().isResolved();
            DotSet beyond = isResolved ? position.floor().minus(position.dots()) : position.floor();
            body.u8(!position.known() ? UNKNOWN : beyond.isEmpty() ? AT_FLOOR : BELOW_FLOOR);
            if (position.known()) {
                write(body, position.dots(), actors);
                if (!beyond.isEmpty()) {
                    write(body, beyond, actors);
                }
            }
        }
        ByteWriter out =
                new ByteWriter().i64(cluster).varint(bucket).bytes(prefix).varint(firstPartition);
        out.varint(actors.size());
        actors.keySet().forEach(actor -> DotSetCodec.writeActor(out, actor));
        return ChecksumEnvelope.seal(FORMAT, out.raw(body.toByteArray()).toByteArray());
    }

    private static void write(ByteWriter out, DotSet dots, Map<Actor, Integer> actors) {
        List<DotRange> ranges = dots.ranges();
        DotSetCodec.write(out, dots.minus(dots.only(actor -> true)));
        out.varint(ranges.size());
        for (DotRange range : ranges) {
            actors.putIfAbsent(range.actor(), actors.size());
            out.varint(actors.get(range.actor())).varint(range.from() - 1).varint(range.to() - range.from());
        }
    }

    /**
     * Decodes a token. The floor of each position holds only the dots beyond that position.
     *
     * @throws io.whorl.core.version.MalformedBytesException if the bytes are not a token
     */
    public static ChangeToken decode(byte[] bytes) {
        ByteReader in = ChecksumEnvelope.reader(FORMAT, bytes);
        long cluster = in.i64();
        long bucket = in.varint();
        byte[] prefix = in.bytes();
        int first = (int) in.varint(Ring.MAX_PARTITIONS, "a partition");
        List<Actor> actors = in.list(MIN_ACTOR_BYTES, "actors", () -> DotSetCodec.readActor(in));
        List<FollowPosition> positions = new ArrayList<>();
        for (long remaining = in.varint(Ring.MAX_PARTITIONS, "a count of partitions"); remaining > 0; remaining--) {
            long kind = in.varint(BELOW_FLOOR, "a kind of position");
            DotSet dots = kind == UNKNOWN ? DotSet.empty() : read(in, actors);
            positions.add(
                    new FollowPosition(dots, kind == BELOW_FLOOR ? read(in, actors) : DotSet.empty(), kind != UNKNOWN));
        }
        in.expectEnd();
        return new ChangeToken(cluster, bucket, prefix, first, List.copyOf(positions));
    }

    private static DotSet read(ByteReader in, List<Actor> actors) {
        DotSetBuilder dots = DotSet.builder().join(DotSetCodec.read(in));
        for (int remaining = in.count(MIN_RANGE_BYTES, "ranges"); remaining > 0; remaining--) {
            Actor actor = actors.get((int) in.varint(actors.size() - 1L, "an index of an actor"));
            // The highest counter stays unused, so that the counter after a range always exists.
            long from = 1 + in.varint(Long.MAX_VALUE - 2, "a counter");
            dots.addRange(actor, from, from + in.varint(Long.MAX_VALUE - 1 - from, "a length of a range"));
        }
        return dots.build();
    }
}
