package io.whorl.core.ring;

/**
 * Identifies a cluster: a random number chosen by the node that bootstraps it.
 *
 * <p>Two clusters with the same name have different ids. A cluster rejects nodes that present another cluster's id.
 *
 * <p>The text form ({@link #toString()}) is sixteen lower-case hexadecimal digits. Ids are
 * ordered as unsigned numbers, which is also the order of their text forms.
 *
 * @param value the 64 bits, not zero
 */
public record ClusterId(long value) implements Comparable<ClusterId> {

    /**
     * Rejects zero, which is reserved so that an unset field is detected.
     *
     * @throws IllegalArgumentException if {@code value} is zero
     */
    public ClusterId {
        HexIds.requireNonZero(value, "cluster id");
    }

    /** Compares the ids as unsigned numbers. */
    @Override
    public int compareTo(ClusterId other) {
        return Long.compareUnsigned(value, other.value);
    }

    /** Returns sixteen lower-case hexadecimal digits. */
    @Override
    public String toString() {
        return HexIds.format(value);
    }
}
