package io.whorl.benchmarks.sidebyside;

import io.whorl.benchmarks.sidebyside.work.Cell;
import io.whorl.benchmarks.sidebyside.work.CellMeasurements;
import io.whorl.benchmarks.sidebyside.work.CellMeasurements.CellMetric;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The heap bytes that a put and a get may allocate, summed over three nodes and the caller. Continuous integration checks
 * them with {@link CountsSuite}. Each bound is the value that the check measures plus some slack.
 */
final class AllocationBounds {
    static final int MAX_PUT_BYTES = 6_000;
    static final int MAX_GET_BYTES = 2_800;

    private static final Map<String, Integer> BY_CELL = Map.of("put100x16", MAX_PUT_BYTES, "get100x16", MAX_GET_BYTES);

    private AllocationBounds() {}

    /** Returns a message if the cell has a bound and the measurements do not show that it is met. */
    static Optional<String> violation(Cell cell, CellMeasurements measurements) {
        Integer bound = BY_CELL.get(cell.name());
        double bytes = measurements.get(CellMetric.ALLOCATED);
        if (bound == null || bytes <= bound) {
            return Optional.empty();
        }
        return Optional.of(String.format(
                Locale.ROOT,
                "%s allocates %,.0f bytes per request, but its bound in AllocationBounds is %,d",
                cell,
                bytes,
                bound));
    }
}
