package io.whorl.benchmarks.many;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * Compares two variants of an operation in alternating rounds, so that other activity on the machine affects both
 * equally.
 *
 * @param pairs the number of measured rounds per variant, which follow two warm-up rounds
 */
public record PairedComparison(int pairs) {
    private static final int WARM_UP_PAIRS = 2;

    /** One round of a variant. */
    public interface TimedRound {
        /** Does the work before a round that is not timed. */
        default void prepare() {}

        void run() throws InterruptedException;
    }

    /**
     * Prints each variant's median throughput in items per second, and the median ratio of the pairs.
     *
     * @param itemsA the number of items in a round of the first variant
     * @param itemsB the number of items in a round of the second variant
     */
    public void compare(String labelA, int itemsA, TimedRound variantA, String labelB, int itemsB, TimedRound variantB)
            throws InterruptedException {
        List<Double> ratesA = new ArrayList<>();
        List<Double> ratesB = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int pair = -WARM_UP_PAIRS; pair < pairs; pair++) {
            boolean inOrder = pair % 2 == 0;
            double first = timeSeconds(inOrder ? variantA : variantB);
            double second = timeSeconds(inOrder ? variantB : variantA);
            if (pair >= 0) {
                ratesA.add(itemsA / (inOrder ? first : second));
                ratesB.add(itemsB / (inOrder ? second : first));
                ratios.add(ratesA.get(pair) / ratesB.get(pair));
            }
        }
        System.out.printf(
                Locale.ROOT,
                "%s %,.0f/s, %s %,.0f/s, ratio %.2f (%.2f to %.2f)%n",
                labelA,
                median(ratesA),
                labelB,
                median(ratesB),
                median(ratios),
                Collections.min(ratios),
                Collections.max(ratios));
    }

    private static double timeSeconds(TimedRound round) throws InterruptedException {
        round.prepare();
        long startNanos = System.nanoTime();
        round.run();
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return sorted.get(sorted.size() / 2);
    }
}
