package io.whorl.processes;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.api.Codec;
import io.whorl.api.Outcome;
import io.whorl.api.Registers;
import io.whorl.api.Transaction;
import io.whorl.api.WhorlException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * A client whose threads move money between the accounts of a customer. A customer's balances start absent, so their sum is
 * always 0. Each transfer also counts itself in a register of its thread. Arguments: a unique name, and contact points
 * separated by commas.
 *
 * <p>The command {@code transfer N} is answered after N more commits by {@code transferred} and the violations so far.
 * The threads then continue at full speed until the command {@code throttle}.
 */
public final class TransferProcess {
    static final int CUSTOMERS = 8;

    private static final int THREADS = 4;
    private static final int ACCOUNTS_PER_BUCKET = 2;
    private static final double AUDIT_PROBABILITY = 0.2;
    private static final long THROTTLED_PAUSE_NANOS = 500_000_000;
    private static final long PAUSE_AFTER_FAILURE_NANOS = 50_000_000;

    private final BucketOperations whorl;
    private final Registers<String, Long> current;
    private final Registers<String, Long> savings;
    private final Registers<String, Long> counts;
    private final Semaphore commits = new Semaphore(0);
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private volatile boolean throttled = true;

    /** Opens the buckets, and creates them if needed. */
    TransferProcess(BucketOperations whorl) {
        this.whorl = whorl;
        this.current = whorl.registers("current", Codec.utf8(), Codec.int64());
        this.savings = whorl.registers("savings", Codec.utf8(), Codec.int64());
        this.counts = whorl.registers("counts", Codec.utf8(), Codec.int64());
    }

    /** Runs until the end of standard input. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (WhorlClient client = connect(arguments[1], Duration.ofSeconds(10))) {
            new TransferProcess(client).serve(arguments[0]);
        }
    }

    static WhorlClient connect(String contactPoints, Duration requestTimeout) {
        return Whorl.builder()
                .clusterName("processes")
                .contactPoints(contactPoints.split(","))
                .requestTimeout(requestTimeout)
                .startTimeout(Duration.ofMinutes(2))
                .connect();
    }

    private void serve(String name) throws IOException, InterruptedException {
        for (int i = 0; i < THREADS; i++) {
            String counter = name + "-" + i;
            Thread thread = new Thread(() -> runTransfers(counter), counter);
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler((failed, thrown) -> violations.add(thrown.toString()));
            thread.start();
        }
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            throttled = line.equals("throttle");
            if (!throttled) {
                commits.drainPermits();
                commits.acquire(Integer.parseInt(line.split(" ")[1]));
                System.out.println("transferred " + violations);
            }
        }
    }

    private void runTransfers(String counter) {
        SplittableRandom random = new SplittableRandom(counter.hashCode());
        long counted = 0;
        long unknown = 0;
        while (true) {
            if (throttled) {
                LockSupport.parkNanos(THROTTLED_PAUSE_NANOS);
            }
            int customer = random.nextInt(CUSTOMERS);
            boolean audits = random.nextDouble() < AUDIT_PROBABILITY;
            try {
                if (audits) {
                    long sum = sum(customer);
                    expect(sum == 0, "the balances of customer " + customer + " sum to " + sum);
                    continue;
                }
                long before = transfer(customer, counter, random);
                expect(
                        before >= counted && before <= counted + unknown,
                        counter + " has " + before + " transfers after " + counted + " known and " + unknown
                                + " unknown ones");
                counted = before + 1;
                unknown = 0;
                commits.release();
            } catch (WhorlException e) {
                unknown += !audits && e.outcome() == Outcome.UNKNOWN ? 1 : 0;
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE_NANOS);
            }
        }
    }

    /** Returns the number of earlier transfers of the thread. */
    private long transfer(int customer, String counter, SplittableRandom random) {
        String from = accounts(customer).get(random.nextInt(ACCOUNTS_PER_BUCKET));
        String to = accounts(customer).get(random.nextInt(ACCOUNTS_PER_BUCKET));
        long amount = random.nextLong(-100, 100);
        return whorl.transact(tx -> {
            add(tx, current, from, -amount);
            add(tx, savings, to, amount);
            return add(tx, counts, counter, 1);
        });
    }

    private static long add(Transaction tx, Registers<String, Long> registers, String key, long amount) {
        long before = tx.get(registers, key).orElse(0L);
        tx.put(registers, key, before + amount);
        return before;
    }

    /** Returns the sum of a customer's balances. */
    long sum(int customer) {
        return whorl.transact(
                tx -> sum(tx.getAll(current, accounts(customer))) + sum(tx.getAll(savings, accounts(customer))));
    }

    /** Returns the number of committed transfers. */
    long transfers() {
        return sum(counts.asMap());
    }

    private static long sum(Map<String, Long> values) {
        return values.values().stream().mapToLong(Long::longValue).sum();
    }

    private static List<String> accounts(int customer) {
        return IntStream.range(0, ACCOUNTS_PER_BUCKET)
                .mapToObj(account -> customer + "/" + account)
                .toList();
    }

    private void expect(boolean condition, String violation) {
        if (!condition) {
            violations.add(violation);
        }
    }
}
