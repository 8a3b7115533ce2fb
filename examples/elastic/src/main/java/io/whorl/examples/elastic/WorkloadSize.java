package io.whorl.examples.elastic;

import java.time.Duration;

/**
 * The size of the workload.
 *
 * @param rows the number of rows
 * @param valueBytes the size of each row's value
 * @param inFlight the number of requests in flight
 * @param partitions the number of partitions
 * @param baseline how long the load runs before the first change, to establish a baseline
 * @param requestTimeout the time after which a request counts as failed
 */
record WorkloadSize(
        int rows, int valueBytes, int inFlight, int partitions, Duration baseline, Duration requestTimeout) {
    static final WorkloadSize DEFAULT =
            new WorkloadSize(50_000, 400, 32, 128, Duration.ofSeconds(10), Duration.ofSeconds(5));
}
