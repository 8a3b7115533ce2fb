package io.whorl.core.message.consensus;

import io.whorl.core.ring.NodeId;

/**
 * A period in which one node, the writer, changes a partition's registers. A replica accepts changes only from the
 * highest term that it has seen.
 *
 * <p>A term belongs to one incarnation of one node. The writer durably promises the term to itself before it sends it
 * to any other node, and starts a new term after a restart.
 *
 * @param epoch the epoch in which the partition's slots last changed
 * @param round the number of the term within the epoch, from 1
 * @param writer the value of the writer's {@link NodeId}; 0 only in {@link #NONE}
 */
public record Term(long epoch, long round, long writer) implements Comparable<Term> {
    /** Lower than every real term. It is the promise of a replica that has seen no term yet. */
    public static final Term NONE = new Term(0, 0, 0);

    /** The highest valid round. Incrementing never reaches it in practice. */
    public static final long MAX_ROUND = 1L << 48;

    /**
     * Validates the arguments.
     *
     * @throws IllegalArgumentException if a number is out of range, or only some of them are 0
     */
    public Term {
        boolean none = epoch == 0 && round == 0 && writer == 0;
        if (!none && (epoch < 1 || round < 1 || round > MAX_ROUND || writer == 0)) {
            throw new IllegalArgumentException("a term needs a positive epoch, a round from 1 to " + MAX_ROUND
                    + " and a writer, but had " + epoch + ", " + round + " and " + Long.toHexString(writer));
        }
    }

    /** Compares by epoch, then by round, then by writer. */
    @Override
    public int compareTo(Term other) {
        if (epoch != other.epoch) {
            return Long.compare(epoch, other.epoch);
        }
        return round != other.round ? Long.compare(round, other.round) : Long.compareUnsigned(writer, other.writer);
    }
}
