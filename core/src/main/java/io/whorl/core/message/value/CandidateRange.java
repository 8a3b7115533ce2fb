package io.whorl.core.message.value;

import java.util.Objects;

/**
 * The entries of an index that a query asks each partition for. An entry is a stored term followed by a key; see
 * {@code TermCodec}.
 *
 * @param from the lowest entry, inclusive
 * @param to the upper bound, exclusive; null for none
 * @param descending whether to begin at the upper bound
 * @param maxEntries the maximum number of entries from each partition; 0 to find out only whether the index is built
 */
public record CandidateRange(byte[] from, byte[] to, boolean descending, int maxEntries) {
    /** The limit of {@link #maxEntries}. */
    public static final int MAX_ENTRIES = 4_096;

    /** @throws IllegalArgumentException if {@code maxEntries} is out of range */
    public CandidateRange {
        Objects.requireNonNull(from, "from");
        if (maxEntries < 0 || maxEntries > MAX_ENTRIES) {
            throw new IllegalArgumentException("maxEntries must be 0 to " + MAX_ENTRIES + ", but was " + maxEntries);
        }
    }

    /** Returns a range that asks only whether the index is built. */
    public static CandidateRange probe() {
        return new CandidateRange(new byte[0], null, false, 0);
    }

    public boolean isProbe() {
        return maxEntries == 0;
    }
}
