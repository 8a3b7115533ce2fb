package io.whorl.benchmarks.sidebyside.report;

import java.util.List;
import java.util.OptionalDouble;

/** Summary statistics over the rounds. */
public final class Statistics {
    private Statistics() {}

    /**
     * Returns the median, or an empty result if there are no values. For an even count, this is the mean of the two
     * middle values.
     */
    public static OptionalDouble median(List<Double> values) {
        if (values.isEmpty()) {
            return OptionalDouble.empty();
        }
        double[] sorted =
                values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        int middle = sorted.length / 2;
        return OptionalDouble.of(sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2);
    }

    /**
     * Returns the smallest value that is greater than or equal to the given fraction of the values, or an empty result if
     * there are no values.
     */
    public static OptionalDouble quantile(List<Double> values, double fraction) {
        int rank = Math.max(1, (int) Math.ceil(fraction * values.size()));
        return values.stream()
                .mapToDouble(Double::doubleValue)
                .sorted()
                .skip(rank - 1)
                .findFirst();
    }
}
