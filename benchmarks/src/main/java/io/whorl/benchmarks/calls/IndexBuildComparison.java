package io.whorl.benchmarks.calls;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.benchmarks.many.PairedComparison;
import io.whorl.benchmarks.many.PairedComparison.TimedRound;
import java.util.ArrayList;
import java.util.List;

/** Compares puts during the build of an index with puts without an index, on the values of {@link IndexComparison}. */
record IndexBuildComparison(String name, int keys) implements CallComparison {
    @Override
    public int pairs() {
        return 3;
    }

    @Override
    public void run(List<Whorl> nodes, PairedComparison comparison) throws InterruptedException {
        Bucket<Long, String> bucket = IndexComparison.filled(nodes.get(0), "orders", keys);
        List<Double> progress = new ArrayList<>();
        TimedRound building = new TimedRound() {
            @Override
            public void prepare() {
                bucket.dropIndex(IndexComparison.CUSTOMER);
                bucket.index(IndexComparison.CUSTOMER);
            }

            @Override
            public void run() {
                IndexComparison.put(bucket, keys);
                progress.add(bucket.index(IndexComparison.CUSTOMER).progress());
            }
        };
        TimedRound undisturbed = new TimedRound() {
            @Override
            public void prepare() {
                bucket.dropIndex(IndexComparison.CUSTOMER);
            }

            @Override
            public void run() {
                IndexComparison.put(bucket, keys);
            }
        };
        comparison.compare(
                "puts during a build",
                IndexComparison.PUTS_PER_ROUND,
                building,
                "without an index",
                IndexComparison.PUTS_PER_ROUND,
                undisturbed);
        System.out.println("progress of the build at the end of each round: " + progress);
    }
}
