package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.IndexField;
import io.whorl.api.KeyEvent;
import io.whorl.api.Lock;
import io.whorl.api.Subscription;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.ProgressLoad;
import io.whorl.testkit.simulation.product.ProgressLoad.AppInstance;
import io.whorl.testkit.simulation.product.ProgressLoad.LoadLayout;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The nodes and clients of a {@link ProgressLoad} compete for one lock, the updates of one key and the seats of one group, and
 * query an index whose values keep changing. The adapters for ShedLock and Bucket4j have such seeds in their own modules.
 */
public final class ProgressScenario implements Scenario {
    private static final Duration PAUSE = Duration.ofMillis(400);
    private static final Duration LEASE = Duration.ofSeconds(10);

    /** Long enough for a consumer to lose its seat if its heartbeats fail. */
    private static final Duration MIN_LOAD = Duration.ofSeconds(15);

    /** The limit of a call that waits for a turn of each other caller. All other calls have the default timeout. */
    private static final Duration TURN_LIMIT = Duration.ofSeconds(45);

    private static final int DOCUMENTS = 8;
    private static final IndexField<String> COLOUR = IndexField.text("/colour");

    private final Map<Integer, Integer> consumerOfKey = new TreeMap<>();
    private final Map<Integer, Subscription> subscriptions = new TreeMap<>();
    private World world;
    private long increments;
    private boolean isGroupStable;

    @Override
    public void run(World world) throws InterruptedException {
        run(world, LoadLayout.draw(world));
    }

    void run(World world, LoadLayout layout) throws InterruptedException {
        this.world = world;
        SplitMixRandom random = world.random("callers");
        ProgressLoad load = new ProgressLoad(world, layout, this::createBuckets);
        for (AppInstance instance : load.instances()) {
            BucketOperations whorl = instance.whorl();
            load.repeat(instance, "lock", PAUSE, () -> holdLock(whorl, instance.platform()));
            load.repeat(instance, "update", PAUSE, () -> increment(whorl));
            load.repeat(instance, "consume", PAUSE, () -> consume(instance.index(), whorl));
            load.repeat(instance, "query", PAUSE, () -> query(whorl));
            load.repeat(instance, "put", PAUSE, () -> put(whorl, random.below(DOCUMENTS)));
        }
        load.awaitEachCaller();
        isGroupStable = true;
        load.stopAfter(MIN_LOAD);

        long counted = counts(load.instances().get(0).whorl()).get("key").orElse(0L);
        require(counted == increments, increments + " updates have succeeded, but the key has counted " + counted);
    }

    private void createBuckets(BucketOperations whorl) {
        whorl.locks("locks");
        counts(whorl);
        IntStream.range(0, DOCUMENTS).forEach(key -> put(whorl, key));
        documents(whorl).index(COLOUR).awaitBuilt(TURN_LIMIT);
        documents(whorl).changes().consume("first", event -> {}).close();
    }

    private static Bucket<Integer, String> documents(BucketOperations whorl) {
        return whorl.bucket("documents", Codec.int32(), Codec.utf8()).resolvedBy(siblings -> siblings.get(0));
    }

    private static Bucket<String, Long> counts(BucketOperations whorl) {
        return whorl.bucket("counts", Codec.utf8(), Codec.int64()).resolvedBy(siblings -> siblings.get(0));
    }

    private void put(BucketOperations whorl, int key) {
        documents(whorl).put(key, "{\"colour\":\"red\",\"at\":" + world.now() + "}");
    }

    private void holdLock(BucketOperations whorl, SimulatedPlatform platform) throws InterruptedException {
        try (Lock lock = whorl.locks("locks").acquire("lock", LEASE, TURN_LIMIT)) {
            platform.sleep(PAUSE.toNanos());
            require(lock.isHeld(), "an owner has lost its lock");
        }
    }

    private void increment(BucketOperations whorl) {
        counts(whorl).timeout(TURN_LIMIT).update("key", count -> count.orElse(0L) + 1);
        increments++;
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
