package io.whorl.core.version;

import java.util.List;

/**
 * What has been added to a counter by way of one holder: the value of one sibling of the counter's record. The counter has come to the sum of
 * all of them.
 *
 * @param origin who adds it up, under a name that is given up where a sum may have been forgotten; {@link #FALLBACK} for no holder; or a
 *     {@link CounterRestart}
 * @param sum wraps like a {@code long}
 */
public record Subtotal(long origin, long sum) {
    /** The origin of what was added while no holder could be reached. */
    public static final long FALLBACK = 0;

    private static final int BYTES = 2 * Long.BYTES;

    /** A sibling's value as a subtotal. */
    public static Subtotal of(Sibling sibling) {
        byte[] value = sibling.value();
        if (value.length != BYTES) {
            throw new MalformedBytesException(
                    MalformedBytesException.Kind.NOT_CANONICAL,
                    "a value of " + value.length + " bytes among those of a counter",
                    0,
                    BYTES + " bytes");
        }
        ByteReader in = new ByteReader(value);
        return new Subtotal(in.i64(), in.i64());
    }

    /** What a counter with these siblings has come to. */
    public static long total(List<Sibling> siblings) {
        long total = 0;
        for (Sibling sibling : siblings) {
            total += of(sibling).sum;
        }
        return total;
    }

    /** A sibling's value. */
    public byte[] toBytes() {
        return new ByteWriter(BYTES).i64(origin).i64(sum).toByteArray();
    }
}
