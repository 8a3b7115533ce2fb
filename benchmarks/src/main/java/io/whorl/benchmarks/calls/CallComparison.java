package io.whorl.benchmarks.calls;

import io.whorl.Whorl;
import io.whorl.benchmarks.many.PairedComparison;
import java.util.List;

/** One comparison of the suite {@code calls}. {@link CallsBenchmark} lists them all. */
interface CallComparison {
    /** Returns the name that selects this comparison on the command line. */
    String name();

    /** Returns the number of measured rounds of each variant. */
    default int pairs() {
        return 7;
    }

    /** Runs the comparison on a cluster of its own, and prints its results. */
    void run(List<Whorl> nodes, PairedComparison comparison) throws InterruptedException;
}
