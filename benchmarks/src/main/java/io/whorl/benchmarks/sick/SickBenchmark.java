package io.whorl.benchmarks.sick;

import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.benchmarks.options.NamedArguments;
import io.whorl.benchmarks.sick.FixedRateCalls.TimedCall;
import io.whorl.benchmarks.sick.SickReport.FaultRun;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Checks the promises for one sick node on five processes with the default timeouts. Ten kinds of calls arrive at a fixed rate
 * on a healthy member and on a client. The JVM exits with 1 if the median of the runs misses a promise.
 *
 * <p>The options are those of {@link #DEFAULTS}: the number of runs, the seconds of each fault and of the warm-up, the calls
 * per second of each kind on each caller, the faults, and the directory for the logs and the nodes' files.
 */
public final class SickBenchmark {
    /** The options and their defaults. */
    public static final String DEFAULTS = "--runs 3 --seconds 12 --warmup 20 --rate 8"
            + " --faults healthy,restart,slow,frozen,hanging-disk,stuttering --output target/sick";

    private static final long POLL_MILLIS = 100;
    private static final long MAX_RECOVERY_MILLIS = 40_000;

    /** A node that was slow gets its roles back within this time. */
    private static final int DEMOTION_SECONDS = 5;

    private final SickCluster cluster;
    private final Map<PromisedCall, IntConsumer> calls = new LinkedHashMap<>();
    private final int rate;
    private final int seconds;

    private SickBenchmark(SickCluster cluster, WhorlClient client, NamedArguments options) {
        this.cluster = cluster;
        this.rate = options.integer("--rate");
        this.seconds = options.integer("--seconds");
        calls.putAll(PromisedCall.of("node", cluster.member()));
        calls.putAll(PromisedCall.of("client", client));
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.exit(run(NamedArguments.of(DEFAULTS).with(arguments)) ? 0 : 1);
    }

    /** Prints the table, and returns true if all promises hold. */
    public static boolean run(NamedArguments options) throws IOException, InterruptedException {
        if (Stream.of("--runs", "--seconds", "--rate").anyMatch(name -> options.integer(name) < 1)) {
            throw new IllegalArgumentException("--runs, --seconds and --rate must be positive");
        }
        List<ProcessFault> faults =
                options.list("--faults").stream().map(ProcessFault::named).toList();
        SickReport report;
        try (SickCluster cluster = new SickCluster(options.path("--output"))) {
            cluster.start();
            try (WhorlClient client =
                    Whorl.builder().contactPoints(cluster.member().address()).connect()) {
                SickBenchmark benchmark = new SickBenchmark(cluster, client, options);
                benchmark.load(options.integer("--warmup"));
                report = benchmark.measure(faults, options.integer("--runs"));
            }
        }
        System.out.println(report.table());
        report.misses().forEach(miss -> System.out.println("MISSED " + miss));
        return report.misses().isEmpty();
    }

    private void load(int loadSeconds) throws InterruptedException {
        FixedRateCalls<PromisedCall> load = new FixedRateCalls<>(calls, rate);
        TimeUnit.SECONDS.sleep(loadSeconds);
        load.stop();
    }

    private SickReport measure(List<ProcessFault> faults, int runs) throws IOException, InterruptedException {
        SickReport report = new SickReport();
        for (int turn = 0; turn < runs * faults.size(); turn++) {
            ProcessFault fault = faults.get(turn % faults.size());
            System.out.println("run " + (turn / faults.size() + 1) + ": " + fault);
            // The nodes take turns, because a node that relapses is avoided for longer.
            FaultRun run = measure(fault, turn % (SickCluster.NODES - 1));
            run.slowCalls().forEach(line -> System.out.println("  " + line));
            report.add(run);
            if (fault == ProcessFault.SLOW) {
                load(DEMOTION_SECONDS);
            }
        }
        return report;
    }

    private FaultRun measure(ProcessFault fault, int victim) throws IOException, InterruptedException {
        long messagesBefore = cluster.count("messages");
        long hedgesBefore = cluster.count("hedges");
        MachineTime before = MachineTime.now();
        CompletableFuture<Boolean> isNamed = CompletableFuture.supplyAsync(
                () -> cluster.isNamed(victim),
                CompletableFuture.delayedExecutor(seconds * 500L, TimeUnit.MILLISECONDS));
        FixedRateCalls<PromisedCall> load = new FixedRateCalls<>(calls, rate);
        cluster.apply(fault, victim, seconds);
        double idlePercent = MachineTime.now().idlePercentSince(before);
        List<TimedCall<PromisedCall>> timed = load.stop();
        // A hedge is a request and a response. A restart resets the counts.
        double hedgePercent = fault == ProcessFault.RESTART
                ? Double.NaN
                : 100.0 * 2 * (cluster.count("hedges") - hedgesBefore) / (cluster.count("messages") - messagesBefore);
        return new FaultRun(fault, timed, isNamed.join(), awaitRecovery(), idlePercent, hedgePercent);
    }

    private double awaitRecovery() throws InterruptedException {
        FixedRateCalls<PromisedCall> load = new FixedRateCalls<>(calls, rate);
        long millis = 0;
        for (; !cluster.hasRecovered() && millis < MAX_RECOVERY_MILLIS; millis += POLL_MILLIS) {
            Thread.sleep(POLL_MILLIS);
        }
        load.stop();
        return millis < MAX_RECOVERY_MILLIS ? millis / 1e3 : Double.POSITIVE_INFINITY;
    }
}
