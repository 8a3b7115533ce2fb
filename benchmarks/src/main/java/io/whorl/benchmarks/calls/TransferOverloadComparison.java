package io.whorl.benchmarks.calls;

import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.api.Outcome;
import io.whorl.api.OverloadedException;
import io.whorl.api.Registers;
import io.whorl.api.WhorlException;
import io.whorl.benchmarks.many.PairedComparison;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Compares the commits at three times the peak load with the peak. Each transfer has its own accounts and the default timeout.
 * Under overload, transfers start at a fixed rate, and each has a thread while it waits. Expect thousands of threads.
 *
 * @param phase how long the peak is measured, and how long the overload lasts
 */
record TransferOverloadComparison(String name, Duration phase) implements CallComparison {
    private static final int PEAK_CALLERS = 48;
    private static final int OVERLOAD_FACTOR = 3;
    private static final int WARM_UP_PHASES = 3;

    @Override
    public int pairs() {
        return 2;
    }

    @Override
    public void run(List<Whorl> nodes, PairedComparison comparison) throws InterruptedException {
        AtomicLong numbers = new AtomicLong();
        new TransferLoad(nodes, numbers).runClosedLoop(phase.multipliedBy(WARM_UP_PHASES));
        for (int pair = 0; pair < comparison.pairs(); pair++) {
            double peak = new TransferLoad(nodes, numbers).runClosedLoop(phase);
            TransferLoad overload = new TransferLoad(nodes, numbers);
            double rate = overload.runAtRate(OVERLOAD_FACTOR * peak, phase);
            double offered = overload.offered.sum();
            System.out.printf(
                    Locale.ROOT,
                    "peak %.0f/s; offered %.1f times that, committed %.2f of the peak; overloaded %.1f %%, unknown %.2f %%%n",
                    peak,
                    offered * 1e9 / phase.toNanos() / peak,
                    rate / peak,
                    100 * overload.overloaded.sum() / offered,
                    100 * overload.unknown.sum() / offered);
        }
    }

    /** One phase. The methods that run it return the commits per second, until the last transfer has ended. */
    private static final class TransferLoad {
        private final List<Whorl> nodes;
        private final AtomicLong numbers;
        private final ExecutorService threads = Executors.newCachedThreadPool();
        private final LongAdder offered = new LongAdder();
        private final LongAdder committed = new LongAdder();
        private final LongAdder overloaded = new LongAdder();
        private final LongAdder unknown = new LongAdder();
        private final List<Registers<Long, Long>> accounts;
        private final long startedAt;

        TransferLoad(List<Whorl> nodes, AtomicLong numbers) {
            this.nodes = nodes;
            this.numbers = numbers;
            this.accounts = nodes.stream()
                    .map(node -> node.registers("accounts", Codec.int64(), Codec.int64()))
                    .toList();
            this.startedAt = System.nanoTime();
        }

        double runClosedLoop(Duration time) throws InterruptedException {
            for (int i = 0; i < PEAK_CALLERS; i++) {
                threads.execute(() -> {
                    while (elapsedNanos() < time.toNanos()) {
                        transfer();
                    }
                });
            }
            return awaitEnd();
        }

        double runAtRate(double perSecond, Duration time) throws InterruptedException {
            for (long call = 0; elapsedNanos() < time.toNanos(); call++) {
                LockSupport.parkNanos((long) (call * 1e9 / Math.max(1, perSecond)) - elapsedNanos());
                threads.execute(this::transfer);
            }
            return awaitEnd();
        }

        private double awaitEnd() throws InterruptedException {
            threads.shutdown();
            if (!threads.awaitTermination(10, TimeUnit.MINUTES)) {
                throw new IllegalStateException("transfers are still running long after their timeout");
            }
            return committed.sum() * 1e9 / elapsedNanos();
        }

        private long elapsedNanos() {
            return System.nanoTime() - startedAt;
        }

        private void transfer() {
            long number = numbers.incrementAndGet();
            int node = (int) (number % nodes.size());
            offered.increment();
            try {
                nodes.get(node).transact(tx -> TransferComparison.move(tx, accounts.get(node), 2 * number));
                committed.increment();
            } catch (WhorlException e) {
                overloaded.add(e instanceof OverloadedException ? 1 : 0);
                unknown.add(e.outcome() == Outcome.UNKNOWN ? 1 : 0);
            }
        }
    }
}
