package io.whorl.core.version;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * One of the concurrent values of a key, identified by the dot of the write that created it. Equality compares the
 * contents of the value. The array is shared and never copied, so callers must not modify an array that they pass in or
 * read.
 *
 * @param dot the dot of the write
 * @param value the bytes, or null if a response withholds the value and carries only the dot
 * @param timestamp the time of the write as a {@link HybridTimestamp}; it has no effect on a join
 * @param expiry the time from which the value is hidden, in milliseconds since 1970 UTC, or 0 for never; the same on
 *     every replica
 */
public record Sibling(Dot dot, byte[] value, long timestamp, long expiry) {
    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if the expiry is negative
     */
    public Sibling {
        Objects.requireNonNull(dot, "dot");
        if (expiry < 0) {
            throw new IllegalArgumentException(
                    "expiry " + expiry + " of " + dot + "; expected milliseconds since 1970, or 0 for never");
        }
    }

    /** Returns true if the value has expired at the given wall-clock time in milliseconds. */
    public boolean hasExpired(long now) {
        return expiry != 0 && expiry <= now;
    }

    /** Returns true if the value was omitted. */
    public boolean isWithheld() {
        return value == null;
    }

    /** Returns this sibling without its value. */
    public Sibling withheld() {
        return value == null ? this : new Sibling(dot, null, timestamp, expiry);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Sibling that
                        && dot.equals(that.dot)
                        && timestamp == that.timestamp
                        && expiry == that.expiry
                        && Arrays.equals(value, that.value));
    }

    @Override
    public int hashCode() {
        return 31 * (31 * (31 * dot.hashCode() + Long.hashCode(timestamp)) + Long.hashCode(expiry))
                + Arrays.hashCode(value);
    }

    /** Returns the dot and the length of the value. The value itself is omitted because it may be confidential. */
    @Override
    public String toString() {
        return dot + (value == null ? "(withheld)" : "(" + value.length + " bytes)");
    }

    /** Returns the total size of the values that these siblings carry. */
    public static long valueBytes(List<Sibling> siblings) {
        long bytes = 0;
        for (int i = 0; i < siblings.size(); i++) {
            byte[] carried = siblings.get(i).value;
            bytes += carried == null ? 0 : carried.length;
        }
        return bytes;
    }
}
