package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.IndexField;
import io.whorl.api.KeyEvent;
import io.whorl.api.Lock;
import io.whorl.api.Subscription;
import io.whorl.api.WhorlException;
import io.whorl.core.config.NodeOptions;
import io.whorl.internal.handle.ExpiringCompute;
import io.whorl.internal.handle.ExpiringCompute.ExpiringFunction;
import io.whorl.internal.register.JobLock;
import io.whorl.internal.register.LocksHandle;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Every node and a client compete for one lock, one job, one rate limit and the seats of one group, and query an index whose
 * values keep changing. The network is slow but has no faults. Each caller must succeed while the others go on. The job and the
 * rate limit make the calls of the adapters for ShedLock and Bucket4j.
 */
public final class ProgressScenario implements Scenario {
    private static final List<Integer> ROUND_TRIP_MILLIS = List.of(30, 100, 200, 300);
    private static final Duration NEAR_ROUND_TRIP = Duration.ofMillis(20);
    private static final Duration PAUSE = Duration.ofMillis(400);
    private static final Duration LEASE = Duration.ofSeconds(10);

    /** Long enough for a consumer to lose its seat if its heartbeats fail. */
    private static final Duration MIN_LOAD = Duration.ofSeconds(15);

    /** The limit of a call that waits for a turn of each other caller. All other calls have the default timeout. */
    private static final Duration TURN_LIMIT = Duration.ofSeconds(45);

    private static final int CALLS_PER_CALLER = 2;
    private static final int DOCUMENTS = 8;
    private static final IndexField<String> COLOUR = IndexField.text("/colour");

    /** What a caller does again and again. */
    private enum ProgressCall {
        LOCK,
        JOB,
        RATE_LIMIT,
        CONSUME,
        QUERY
    }

    private final Map<Integer, Integer> consumerOfKey = new TreeMap<>();
    private final Map<Integer, Subscription> subscriptions = new TreeMap<>();
    private World world;
    private long loadedAt;
    private long loadUntil;
    private int unfinishedCallers;
    private long admitted;
    private int jobRuns;
    private boolean isJobRunning;
    private boolean isGroupStable;

    @Override
    public void run(World world) throws InterruptedException {
        SplitMixRandom random = world.random("distance");
        run(world, Duration.ofMillis(random.pick(ROUND_TRIP_MILLIS)), random.chance(0.5));
    }

    /** @param isOneDistant true if only one node has the long round trip, so that its rivals are much faster */
    void run(World world, Duration roundTrip, boolean isOneDistant) throws InterruptedException {
        this.world = world;
        SplitMixRandom random = world.random("callers");
        SimulatedCluster cluster = world.cluster("simulated")
                .nodes(3 + random.below(2))
                .options(config -> config.with(NodeOptions.PARTITIONS, 8))
                .without(EnumSet.allOf(FaultClass.class))
                .start();
        cluster.awaitReady();
        createBuckets(cluster.node(0));
        cluster.settle();
        BucketOperations client = world.home().connect(cluster);
        List<SimulatedHost> hosts = cluster.hosts();
        List<SimulatedHost> distant = isOneDistant ? List.of(random.pick(hosts)) : hosts;
        cluster.network().slow(hosts, hosts, NEAR_ROUND_TRIP.toNanos() / 2);
        cluster.network().slow(distant, hosts, roundTrip.toNanos() / 2);
        cluster.network().slow(hosts, distant, roundTrip.toNanos() / 2);

        loadedAt = world.now();
        loadUntil = Long.MAX_VALUE;
        List<ProgressCall> calls = List.of(ProgressCall.values());
        unfinishedCallers = calls.size() * (hosts.size() + 1);
        List<CompletableFuture<Void>> callers = new ArrayList<>();
        for (int i = 0; i <= hosts.size(); i++) {
            int caller = i;
            SimulatedPlatform platform =
                    i < hosts.size() ? cluster.platform(i) : world.home().platform();
            BucketOperations whorl = i < hosts.size() ? cluster.node(i) : client;
            calls.forEach(call -> callers.add(
                    world.spawn(platform, call + "-" + caller, () -> repeat(call, caller, whorl, platform))));
            callers.add(world.spawn(platform, "writer-" + caller, () -> {
                while (world.now() < loadUntil) {
                    put(whorl, random.below(DOCUMENTS));
                    platform.sleep(PAUSE.toNanos());
                }
            }));
        }
        world.await("each caller has succeeded", () -> unfinishedCallers == 0);
        isGroupStable = true;
        loadUntil = world.now() + MIN_LOAD.toNanos();
        callers.forEach(world.home().platform()::join);

        long counted = limits(client).get("key").orElse(0L);
        require(counted == admitted, "the rate limit has admitted " + admitted + " calls, but counted " + counted);
        require(jobRuns > 1, "the job has run " + jobRuns + " times");
    }

    private void createBuckets(BucketOperations whorl) {
        whorl.locks("locks");
        whorl.locks("jobs");
        limits(whorl);
        IntStream.range(0, DOCUMENTS).forEach(key -> put(whorl, key));
        documents(whorl).index(COLOUR).awaitBuilt(TURN_LIMIT);
        documents(whorl).changes().consume("first", event -> {}).close();
    }

    private static Bucket<Integer, String> documents(BucketOperations whorl) {
        return whorl.bucket("documents", Codec.int32(), Codec.utf8()).resolvedBy(siblings -> siblings.get(0));
    }

    private static Bucket<String, Long> limits(BucketOperations whorl) {
        return whorl.bucket("limits", Codec.utf8(), Codec.int64()).resolvedBy(siblings -> siblings.get(0));
    }

    private void put(BucketOperations whorl, int key) {
        documents(whorl).put(key, "{\"colour\":\"red\",\"at\":" + world.now() + "}");
    }

    private void repeat(ProgressCall call, int caller, BucketOperations whorl, SimulatedPlatform platform)
            throws InterruptedException {
        for (int calls = 1; world.now() < loadUntil; calls++) {
            try {
                switch (call) {
                    case LOCK -> holdLock(whorl, platform);
                    case JOB -> runJob(whorl, platform);
                    case RATE_LIMIT -> takeToken(whorl);
                    case CONSUME -> consume(caller, whorl);
                    case QUERY -> query(whorl);
                }
            } catch (WhorlException e) {
                world.fail(Checker.UNAVAILABLE, call + " of caller " + caller + " failed without a fault: " + e);
            }
            world.count(true);
            if (calls == CALLS_PER_CALLER) {
                unfinishedCallers--;
            }
            platform.sleep(PAUSE.toNanos());
        }
    }

    private void holdLock(BucketOperations whorl, SimulatedPlatform platform) throws InterruptedException {
        try (Lock lock = whorl.locks("locks").acquire("lock", LEASE, TURN_LIMIT)) {
            platform.sleep(PAUSE.toNanos());
            require(lock.isHeld(), "an owner has lost its lock");
        }
    }

    /** A caller that finds the job running elsewhere has succeeded too. */
    private void runJob(BucketOperations whorl, SimulatedPlatform platform) throws InterruptedException {
        Optional<JobLock> lock =
                ((LocksHandle) whorl.locks("jobs")).tryAcquireForJob("job", Duration.ofHours(1), Duration.ZERO);
        if (lock.isPresent()) {
            require(!isJobRunning, "the job runs twice");
            isJobRunning = true;
            jobRuns++;
            platform.sleep(PAUSE.toNanos());
            isJobRunning = false;
            lock.get().release();
        }
    }

    private void takeToken(BucketOperations whorl) {
        TokenRequest request = new TokenRequest();
        new ExpiringCompute<>(limits(whorl).timeout(TURN_LIMIT)).await("key", request);
        admitted += request.isGranted ? 1 : 0;
    }

    /**
     * The limit gains a token each second. A rejection counts as a success, because the caller has its answer. Updates have no
     * priorities, so a limit that granted a token in every round trip would starve a distant caller.
     */
    private final class TokenRequest implements ExpiringFunction<Long> {
        private boolean isGranted;

        @Override
        public Optional<Long> apply(Optional<Long> taken) {
            isGranted =
                    taken.orElse(0L) <= Duration.ofNanos(world.now() - loadedAt).toSeconds();
            return isGranted ? Optional.of(taken.orElse(0L) + 1) : taken;
        }

        @Override
        public Optional<Duration> timeToLive() {
            return Optional.of(Duration.ofHours(1));
        }
    }

    private void consume(int caller, BucketOperations whorl) {
        if (!subscriptions.containsKey(caller)) {
            subscriptions.put(
                    caller,
                    documents(whorl).timeout(TURN_LIMIT).changes().consume("group", event -> onEvent(caller, event)));
        }
        subscriptions.get(caller).awaitCurrent(TURN_LIMIT);
    }

    /** Once all consumers have joined, a key can change hands only if one of them loses its lease. */
    private void onEvent(int caller, KeyEvent<Integer, String> event) {
        if (isGroupStable && event instanceof KeyEvent.Changed<Integer, String> changed) {
            int first = consumerOfKey.computeIfAbsent(changed.key(), key -> caller);
            require(first == caller, "key " + changed.key() + " has passed from consumer " + first + " to " + caller);
        }
    }

    private void query(BucketOperations whorl) {
        long found = documents(whorl).index(COLOUR).find("red").stream().count();
        require(found == DOCUMENTS, "a query has found " + found + " of " + DOCUMENTS + " documents");
    }

    private void require(boolean condition, String violation) {
        if (!condition) {
            world.fail(Checker.CALLER_FAILED, violation);
        }
    }
}
