package io.whorl.core.spi;

import java.util.Arrays;

/**
 * The first bytes of a stored value, for a reader that does not need the rest.
 *
 * <p>A reader cannot verify its own checksum of a value that it does not have in full. An engine therefore truncates a
 * value only if it vouches for the bytes: they have not left memory since they were written, or the engine has verified
 * a checksum of its own. Any other engine returns the whole value.
 *
 * @param bytes the first bytes, at most {@link #MAX_BYTES} of them unless they are the whole value
 * @param isWhole whether the bytes are the whole value, which the reader must then verify
 */
public record ValuePrefix(byte[] bytes, boolean isWhole) {
    /** The length to which values are truncated. It usually covers everything that precedes a record's only value. */
    public static final int MAX_BYTES = 128;

    /** Returns a whole value, without copying it. */
    public static ValuePrefix whole(byte[] value) {
        return new ValuePrefix(value, true);
    }

    /**
     * Returns a copy of the first bytes of a value for which the engine vouches.
     *
     * @param start the value, or at least its first {@link #MAX_BYTES} bytes
     * @param length the length of the whole value
     */
    public static ValuePrefix copyOf(byte[] start, int length) {
        return new ValuePrefix(Arrays.copyOf(start, Math.min(length, MAX_BYTES)), length <= MAX_BYTES);
    }
}
