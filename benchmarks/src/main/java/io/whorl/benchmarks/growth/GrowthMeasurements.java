package io.whorl.benchmarks.growth;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The measurements of one scenario.
 *
 * @param putsPerSecond the overwrite throughput of all callers together
 * @param putMicros the CPU time of the whole JVM per put, in microseconds
 * @param getsPerSecond the read throughput of all callers together
 * @param getMicros the CPU time of the whole JVM per get, in microseconds
 * @param failed the number of puts and gets that failed or were rejected
 * @param heapMiB the heap that all nodes use after a garbage collection
 * @param residentMiB the resident memory of the JVM
 * @param diskMiB the size of all nodes' files
 * @param startMillis the time from starting a new cluster to its first put
 * @param restartMillis the time from restarting the nodes with their data to the first put
 */
record GrowthMeasurements(
        double putsPerSecond,
        double putMicros,
        double getsPerSecond,
        double getMicros,
        double failed,
        double heapMiB,
        double residentMiB,
        double diskMiB,
        double startMillis,
        double restartMillis) {

    /** Returns the measurements as tokens for one line of text. */
    List<String> toTokens() {
        List<String> tokens = new ArrayList<>();
        for (double value : values()) {
            tokens.add(String.format(Locale.ROOT, "%.2f", value));
        }
        return tokens;
    }

    private double[] values() {
        return new double[] {
            putsPerSecond,
            putMicros,
            getsPerSecond,
            getMicros,
            failed,
            heapMiB,
            residentMiB,
            diskMiB,
            startMillis,
            restartMillis
        };
    }

    /** Parses the result of {@link #toTokens}, which is rounded to two decimal places. */
    static GrowthMeasurements parse(List<String> tokens) {
        double[] values = tokens.stream().mapToDouble(Double::parseDouble).toArray();
        return new GrowthMeasurements(
                values[0], values[1], values[2], values[3], values[4], values[5], values[6], values[7], values[8],
                values[9]);
    }
}
