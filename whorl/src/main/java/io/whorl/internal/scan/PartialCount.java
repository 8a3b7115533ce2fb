package io.whorl.internal.scan;

import java.util.List;
import java.util.Optional;

/**
 * The progress of a count.
 *
 * @param keys the number of keys counted so far
 * @param unfinished where the count continues in each partition that it has begun but not finished
 * @param rest the position from which nothing has been counted; empty if the count has reached the last partition
 */
public record PartialCount(long keys, List<ScanPosition> unfinished, Optional<ScanPosition> rest) {
    boolean isComplete() {
        return unfinished.isEmpty() && rest.isEmpty();
    }
}
