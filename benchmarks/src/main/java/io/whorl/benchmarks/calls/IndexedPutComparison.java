package io.whorl.benchmarks.calls;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.ReadOptions;
import io.whorl.benchmarks.many.PairedComparison;
import io.whorl.benchmarks.many.PairedComparison.TimedRound;
import java.util.List;

/** Compares puts that change a term with puts into a bucket without an index, on the values of {@link IndexComparison}. */
record IndexedPutComparison(String name, int keys) implements CallComparison {
    /** Loading uses {@code putAll}, so the compilers have not seen single puts yet. */
    private static final int WARM_UP_PAIRS = 8;

    @Override
    public int pairs() {
        return 11;
    }

    @Override
    public void run(List<Whorl> nodes, PairedComparison comparison) throws InterruptedException {
        Bucket<Long, String> plain = IndexComparison.filled(nodes.get(0), "plain", keys);
        Bucket<Long, String> indexed = IndexComparison.filled(nodes.get(0), "indexed", keys);
        indexed.with(ReadOptions.quorum(3)).index(IndexComparison.CUSTOMER).awaitBuilt(IndexComparison.TIMEOUT);
        System.out.println("stored " + keys + " values twice, and built the index");
        TimedRound withIndex = () -> IndexComparison.put(indexed, keys);
        TimedRound withoutIndex = () -> IndexComparison.put(plain, keys);
        for (int pair = 0; pair < WARM_UP_PAIRS; pair++) {
            withIndex.run();
            withoutIndex.run();
        }
        int puts = IndexComparison.PUTS_PER_ROUND;
        comparison.compare("puts that change a term", puts, withIndex, "without an index", puts, withoutIndex);
    }
}
