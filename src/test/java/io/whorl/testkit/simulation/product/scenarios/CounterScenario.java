package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Callers add to {@link Counters} and read them. Each add to a counter has another power of four as its amount, so a
 * total shows which adds it contains, and whether one has counted twice. When the powers are used up, the callers move on
 * to a new counter.
 */
public final class CounterScenario extends HandleScenario {
    private static final String BUCKET = ContendedKey.COUNTERS;
    private static final int ADDS_PER_COUNTER = 31;

    /** The bits of all amounts. */
    private static final long POWERS_OF_FOUR = 0x1555_5555_5555_5555L;

    /** The adds of each counter. */
    private final List<WriteLedger> ledgers = new ArrayList<>();

    @Override
    void setUp(BucketOperations whorl, BucketOptions.Builder options) {
        whorl.createBucket(BUCKET, options.counters().build());
    }

    @Override
    World.Task open(Caller caller, CallMixer calls) {
        Counters<Long> counters = counters(caller.whorl());
        SplitMixRandom random = caller.random();
        return () -> {
            long key = currentCounter();
            int choice = random.below(100);
            if (choice < 70) {
                add(counters, calls, key, choice < 30);
            } else {
                get(counters, calls, choice < 90 ? key : random.below(ledgers.size()));
            }
        };
    }

    private long currentCounter() {
        if (ledgers.isEmpty() || ledgers.get(ledgers.size() - 1).size() == ADDS_PER_COUNTER) {
            ledgers.add(new WriteLedger(world(), "counter " + ledgers.size()));
        }
        return ledgers.size() - 1;
    }

    private void add(Counters<Long> counters, CallMixer calls, long key, boolean returnsTotal) {
        WriteLedger ledger = ledgers.get((int) key);
        BitSet item = ledger.newItems(1);
        long amount = 1L << (2 * item.nextSetBit(0));
        if (!returnsTotal) {
            ledger.write(
                    item,
                    () -> calls.run(
                            () -> counters.add(key, amount),
                            () -> counters.async().add(key, amount)));
            return;
        }
        ledger.write(item, () -> {
            long startedAt = world().now();
            long total = calls.call(
                    () -> counters.addAndGet(key, amount),
                    () -> counters.async().addAndGet(key, amount));
            ledger.observe(addsIn(key, total));
            order().onAcknowledged(key, startedAt, item, addsIn(key, total));
            if ((total & amount) == 0) {
                world().fail(
                                Checker.MISCOUNTED,
                                "addAndGet of " + amount + " to counter " + key + " returned " + total);
            }
        });
    }

    private void get(Counters<Long> counters, CallMixer calls, long key) {
        WriteLedger ledger = ledgers.get((int) key);
        ledger.read(
                ledger.all(),
                isStrict(),
                () -> addsIn(
                        key,
                        calls.call(
                                () -> counters.get(key), () -> counters.async().get(key))));
    }

    @Override
    void checkFinal(BucketOperations whorl) {
        Map<Long, Long> totals =
                counters(whorl).scan().stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        for (long key = 0; key < ledgers.size(); key++) {
            ledgers.get((int) key).checkFinal(addsIn(key, totals.getOrDefault(key, 0L)));
        }
    }

    @Override
    void checkRecovery(SimulatedCluster cluster) throws InterruptedException {
        OrderAfterFaults.check(world(), cluster, ContendedKey.CallMix::isCounter);
    }

    private BitSet addsIn(long key, long total) {
        if ((total & ~POWERS_OF_FOUR) != 0) {
            world().fail(
                            Checker.MISCOUNTED,
                            "an add has counted twice: counter " + key + " is " + Long.toUnsignedString(total, 4)
                                    + " in base 4");
        }
        return WriteLedger.items(IntStream.range(0, ADDS_PER_COUNTER).filter(add -> (total >>> (2 * add) & 1) != 0));
    }

    private static Counters<Long> counters(BucketOperations whorl) {
        return whorl.counters(BUCKET, Codec.int64());
    }
}
