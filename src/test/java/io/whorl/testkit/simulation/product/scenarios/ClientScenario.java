package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.Outcome;
import io.whorl.api.Registers;
import io.whorl.api.WhorlException;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.Callers;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Clients write while members and connections fail, so that their calls fail over. Every write has a key of its own, and
 * the stored data thus shows how often it was applied: once if it succeeded, never if it was reported as not applied,
 * and at most once otherwise. When the faults have ended, the same clients and handles must work without a failure.
 */
public final class ClientScenario implements Scenario {
    private static final int CLIENTS = 3;
    private static final int MAX_CREATED_BUCKETS = 4;
    private static final long MEAN_PAUSE_NANOS = 200 * Kernel.MILLI;
    private static final Duration HEALTHY_PHASE = Duration.ofSeconds(3);

    private enum Phase {
        FAULTS,
        SETTLING,
        HEALTHY
    }

    /** The outcome that the caller of a write saw, and how often the write may therefore have been applied. */
    private enum Report {
        SUCCEEDED(1, 1),
        NOT_APPLIED(0, 0),
        UNKNOWN(0, 1);

        private final int min;
        private final int max;

        Report(int min, int max) {
            this.min = min;
            this.max = max;
        }
    }

    private final Map<String, Report> reports = new LinkedHashMap<>();
    private final Map<String, String> failures = new TreeMap<>();
    private final List<String> strictPuts = new ArrayList<>();
    private World world;
    private Phase phase = Phase.FAULTS;
    private int createdBuckets;

    @Override
    public void run(World world) throws InterruptedException {
        this.world = world;
        SimulatedCluster cluster = world.startCluster();
        new ClientHandles(cluster.anyNode());
        OverwrittenTimeouts.open(cluster.anyNode());
        Callers callers = Callers.start(world, cluster, "client", CLIENTS, Callers.Placement.CLIENTS, this::call);
        OverwrittenTimeouts timeouts = new OverwrittenTimeouts();
        Callers overwriter = Callers.start(world, cluster, "overwriter", 1, Callers.Placement.CLIENTS, timeouts::call);
        world.injectFaults();

        phase = Phase.SETTLING;
        overwriter.stop();
        world.sleep(Duration.ofNanos(Math.max(0, cluster.network().lastArrival() - world.now())));
        cluster.settle();
        phase = Phase.HEALTHY;
        world.sleep(HEALTHY_PHASE);
        callers.stop();

        cluster.settle();
        timeouts.check(world, cluster.anyNode());
        checkReports(new ClientHandles(cluster.anyNode()).countEffects());
    }

    private void call(Caller caller) throws InterruptedException {
        ClientHandles handles = new ClientHandles(caller.whorl());
        while (!caller.isStopping()) {
            Phase startedIn = phase;
            if (startedIn != Phase.SETTLING) {
                try {
                    step(caller, handles);
                    world.count(true);
                } catch (WhorlException e) {
                    world.count(false);
                    if (startedIn == Phase.HEALTHY) {
                        world.fail(Checker.UNAVAILABLE, "client " + caller.index() + " of a healthy cluster got " + e);
                    }
                }
            }
            caller.platform().sleep(1 + caller.random().exponential(MEAN_PAUSE_NANOS));
        }
    }

    private void step(Caller caller, ClientHandles handles) {
        if (createdBuckets < MAX_CREATED_BUCKETS && caller.random().chance(0.005)) {
            createdBuckets++;
            write("create", key -> caller.whorl().createBucket(key, BucketOptions.defaults()));
            return;
        }
        switch (caller.random().below(6)) {
            case 0 -> write("put", key -> handles.values.put(key, key));
            case 1 ->
                strictPuts.add(
                        write("strict-put", key -> handles.values.strict().put(key, key)));
            case 2 -> write("add", key -> handles.counters.add(key, 1));
            case 3 ->
                write("async-add", key -> join(caller, handles.counters.async().add(key, 1)));
            case 4 -> write("update", key -> handles.registers.update(key, old -> old.orElse(0L) + 1));
            default -> readStrictly(caller, handles);
        }
    }

    private static void join(Caller caller, CompletableFuture<?> write) {
        try {
            caller.platform().join(write);
        } catch (CompletionException e) {
            throw e.getCause() instanceof WhorlException failure ? failure : e;
        }
    }

    /** Makes a write with a new key, records its report, and returns the key. */
    private String write(String kind, Consumer<String> write) {
        String key = kind + "-" + reports.size();
        // The process may end before the call returns.
        reports.put(key, Report.UNKNOWN);
        try {
            write.accept(key);
            reports.put(key, Report.SUCCEEDED);
            return key;
        } catch (WhorlException e) {
            reports.put(key, e.outcome() == Outcome.NOT_APPLIED ? Report.NOT_APPLIED : Report.UNKNOWN);
            failures.put(key, e.toString());
            throw e;
        }
    }

    private void readStrictly(Caller caller, ClientHandles handles) {
        if (strictPuts.isEmpty()) {
            handles.values.get("absent");
            return;
        }
        String key = strictPuts.get(strictPuts.size() - 1 - caller.random().below(Math.min(5, strictPuts.size())));
        Optional<String> value = handles.values.strict().get(key);
        if (!value.equals(Optional.of(key))) {
            world.fail(Checker.STALE_READ, "a client read " + value + " after " + key + " had succeeded");
        }
    }

    private void checkReports(Map<String, Long> effects) {
        reports.forEach((key, report) -> {
            long applied = effects.getOrDefault(key, 0L);
            if (applied < report.min || applied > report.max) {
                world.fail(
                        applied < report.min ? Checker.LOST_WRITE : Checker.FALSE_OUTCOME,
                        key + " was applied " + applied + " times, but its client saw " + report
                                + (failures.containsKey(key) ? ": " + failures.get(key) : ""));
            }
        });
    }

    private static final class ClientHandles {
        private final BucketOperations whorl;
        private final Bucket<String, String> values;
        private final Counters<String> counters;
        private final Registers<String, Long> registers;

        /** Opens the buckets, and creates those that do not exist. */
        ClientHandles(BucketOperations whorl) {
            this.whorl = whorl;
            this.values = whorl.bucket("values", Codec.utf8(), Codec.utf8());
            this.counters = whorl.counters("counters", Codec.utf8());
            this.registers = whorl.registers("registers", Codec.utf8(), Codec.int64());
        }

        /** Returns for each key how often its write was applied. */
        Map<String, Long> countEffects() {
            Map<String, Long> effects = new TreeMap<>();
            values.scan().keys().forEach(key -> effects.put(key, 1L));
            counters.scan().stream().forEach(counter -> effects.put(counter.getKey(), counter.getValue()));
            registers.scan().stream()
                    .forEach(register ->
                            effects.put(register.getKey(), register.getValue().value()));
            whorl.buckets().keySet().forEach(name -> effects.put(name, 1L));
            return effects;
        }
    }
}
