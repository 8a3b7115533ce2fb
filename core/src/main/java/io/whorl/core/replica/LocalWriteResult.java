package io.whorl.core.replica;

import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;

/**
 * The result of a write that this replica coordinated.
 *
 * @param dot the write's dot
 * @param excerpt the record as stored after the write, and the bases that fill it
 * @param history the dots that the write had seen, plus its own. Excludes concurrent siblings, which the caller has not
 *     read
 * @param precedingDots how many dots directly before {@code dot} belong to the write too
 */
public record LocalWriteResult(Dot dot, RecordExcerpt excerpt, DotSet history, int precedingDots) {
    /** Creates the result of a write with a single dot. */
    public LocalWriteResult(Dot dot, RecordExcerpt excerpt, DotSet history) {
        this(dot, excerpt, history, 0);
    }

    /** Returns all dots that the write has issued. */
    public DotSet dots() {
        return DotSet.range(dot.actor(), dot.counter() - precedingDots, dot.counter());
    }
}
