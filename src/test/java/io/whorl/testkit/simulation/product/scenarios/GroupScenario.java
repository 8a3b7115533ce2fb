package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.AsyncBucket;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Durability;
import io.whorl.api.KeyEvent;
import io.whorl.api.Quorums;
import io.whorl.api.Subscription;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.Callers;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Consumers of one group that come, go, die, throw, and finish events long after they have lost their keys. They all write
 * to one {@link GroupSink}, which must end with the bucket's state (G2). Afterwards the consumers that remain must divide
 * new keys among them (G1).
 *
 * <p>A later write of a key would repair the sink, so the writers move on to new keys as time passes. Even so, random faults
 * seldom leave a hand-over unrepaired, so each run ends with three episodes that aim at one.
 */
public final class GroupScenario implements Scenario {
    private static final String BUCKET = "consumed";
    private static final int WRITERS = 3;
    private static final int CONSUMERS = 3;
    private static final int ACTIVE_KEYS_PER_WRITER = 4;
    private static final long NANOS_PER_NEW_KEY = 4 * Kernel.SECOND;
    private static final Duration MEAN_WRITE_PAUSE = Duration.ofMillis(700);
    private static final long MAX_STALL_NANOS = 25 * Kernel.SECOND;
    private static final long MAX_ABSENCE_NANOS = 15 * Kernel.SECOND;
    private static final Duration CATCH_UP = Duration.ofMinutes(4);
    private static final Duration PAST_A_HEARTBEAT = Duration.ofSeconds(4);
    private static final Duration BEFORE_A_HEARTBEAT = Duration.ofMillis(300);
    private static final int LOST_KEYS = 12;
    private static final int FINAL_KEYS = 64;
    private static final String REJECTED_KEY = "rejected";
    private static final String LATE_KEY = "late";

    private final GroupSink sink = new GroupSink();

    /** Whether the latest write of each key was a delete. Every key has one writer. */
    private final Map<String, Boolean> isDeleted = new TreeMap<>();

    /** The keys of writes that were not acknowledged. On a {@code Missed}, the handlers cannot tell whether those exist. */
    private final List<String> uncertain = new ArrayList<>();

    private final List<GroupConsumer> consumers = new ArrayList<>();
    private World world;
    private SimulatedCluster cluster;

    /** The key on which the next handler to receive it gets stuck, and that handler's consumer; null outside episodes. */
    private String trap;

    private GroupConsumer trapped;
    private boolean faulty;
    private int valueCount;

    /** Creates the scenario for one run. */
    public GroupScenario() {}

    @Override
    public void run(World runWorld) throws InterruptedException {
        world = runWorld;
        Duration retirementInterval = Duration.ofSeconds(world.random("options").pick(List.of(2, 3_600)));
        cluster = world.cluster("simulated")
                .options(config -> config.with(NodeOptions.RETIREMENT_INTERVAL, retirementInterval)
                        .with(NodeOptions.RETIREMENT_THRESHOLD, 1))
                .start();
        cluster.anyNode()
                .createBucket(
                        BUCKET,
                        BucketOptions.builder()
                                .quorums(Quorums.STRICT)
                                .durability(Durability.FSYNC)
                                .build());
        cluster.awaitReady();
        Callers writers = Callers.start(world, cluster, "writers", WRITERS, Callers.Placement.ANYWHERE, this::write);
        Callers group =
                Callers.start(world, cluster, "consumers", CONSUMERS, Callers.Placement.ANYWHERE, this::consume);
        faulty = true;
        world.injectFaults();
        faulty = false;
        writers.stop();
        world.sleep(Duration.ofNanos(MAX_STALL_NANOS + MAX_ABSENCE_NANOS));
        cluster.settle();
        Bucket<String, String> bucket = open(cluster.anyNode()).timeout(CATCH_UP);
        for (String key : new TreeSet<>(uncertain)) {
            isDeleted.put(key, false);
            bucket.put(key, "final");
        }
        checkSink(bucket);
        handOverDuringFailure(bucket);
        handOverDuringCall(bucket);
        dieWithHandledWrites(bucket);
        bucket = open(cluster.anyNode()).timeout(CATCH_UP);
        checkSink(bucket);
        checkShares(bucket);
        group.stop();
    }

    private static Bucket<String, String> open(BucketOperations whorl) {
        return whorl.bucket(BUCKET, Codec.utf8(), Codec.utf8());
    }

    private void write(Caller caller) throws InterruptedException {
        Bucket<String, String> bucket = open(caller.whorl());
        SplitMixRandom random = caller.random();
        caller.repeat(MEAN_WRITE_PAUSE, () -> {
            String key =
                    caller.index() + "-" + (world.now() / NANOS_PER_NEW_KEY + random.below(ACTIVE_KEYS_PER_WRITER));
            boolean deletes = random.chance(0.25);
            isDeleted.put(key, deletes);
            uncertain.add(key);
            if (deletes) {
                bucket.delete(key);
            } else {
                bucket.put(key, "v" + ++valueCount);
            }
            uncertain.remove(key);
        });
    }

    private void consume(Caller caller) throws InterruptedException {
        SplitMixRandom random = caller.random();
        while (!caller.isStopping()) {
            GroupConsumer consumer = new GroupConsumer(caller);
            try (Subscription subscription = open(caller.whorl()).changes().consume("sink", consumer::handle)) {
                consumer.subscription = subscription;
                consumers.add(consumer);
                CompletableFuture<Void> ended = subscription.ended().toCompletableFuture();
                while (!caller.isStopping() && !ended.isDone() && !consumer.mustLeave) {
                    consumer.mustLeave = faulty && random.chance(0.04);
                    caller.platform().sleep(Kernel.SECOND);
                }
            } finally {
                consumers.remove(consumer);
            }
            caller.platform().sleep(random.between(1, MAX_ABSENCE_NANOS));
        }
    }

    /** The handler of one subscription. */
    private final class GroupConsumer {
        private final Caller caller;
        private final double stallProbability;
        private final double failureProbability;
        private final Set<String> finalKeys = new TreeSet<>();
        private final CompletableFuture<Void> released = new CompletableFuture<>();
        private Subscription subscription;
        private boolean mustLeave;
        private boolean inCall;

        GroupConsumer(Caller caller) {
            this.caller = caller;
            this.stallProbability = caller.random().pick(List.of(0.0, 0.03, 0.1));
            this.failureProbability = caller.random().pick(List.of(0.0, 0.0, 0.3));
        }

        void handle(KeyEvent<String, String> event) {
            if (inCall) {
                world.fail(Checker.CALLER_FAILED, "consumer " + caller.index() + " has two calls at a time");
            }
            if (faulty && caller.random().chance(failureProbability)) {
                throw new IllegalStateException("the scenario rejects an event");
            }
            long began = sink.beginCall();
            if (event instanceof KeyEvent.Changed<String, String> changed) {
                enterTrap(changed.key());
            }
            Map<String, List<String>> states = statesToWrite(event);
            inCall = true;
            maybeStall();
            inCall = false;
            states.forEach((key, values) -> sink.write(key, values, began, caller.platform()));
            states.keySet().stream().filter(key -> key.startsWith("final")).forEach(finalKeys::add);
        }

        private Map<String, List<String>> statesToWrite(KeyEvent<String, String> event) {
            Map<String, List<String>> states = new TreeMap<>();
            if (event instanceof KeyEvent.Changed<String, String> changed) {
                states.put(changed.key(), changed.now().values());
            } else if (event instanceof KeyEvent.Missed<String, String> missed) {
                isDeleted.forEach((key, deleted) -> {
                    if (deleted
                            && !sink.values(key).isEmpty()
                            && missed.concerns().test(key)) {
                        states.put(key, List.of());
                    }
                });
            } else {
                world.fail(Checker.CALLER_FAILED, "the handler of a group has received " + event);
            }
            return states;
        }

        private void enterTrap(String key) {
            if (!key.equals(trap) || (trapped != null && trapped != this)) {
                return;
            }
            trapped = this;
            if (key.equals(REJECTED_KEY)) {
                throw new IllegalStateException("the scenario rejects a key");
            }
            caller.platform().join(released);
        }

        private void maybeStall() {
            if (faulty && caller.random().chance(stallProbability)) {
                try {
                    caller.platform().sleep(caller.random().between(1, MAX_STALL_NANOS));
                } catch (InterruptedException e) {
                    world.fail(Checker.CALLER_FAILED, "the thread of a handler was interrupted");
                }
            }
        }
    }

    // ---- episodes

    /** A consumer leaves while it keeps throwing for a key. Its successor must receive that key. */
    private void handOverDuringFailure(Bucket<String, String> bucket) throws InterruptedException {
        trapAndReplaceConsumer(bucket, REJECTED_KEY);
        trap = null;
    }

    /** A consumer leaves during a call, and writes its old state after its successor has written a newer one. */
    private void handOverDuringCall(Bucket<String, String> bucket) throws InterruptedException {
        trapAndReplaceConsumer(bucket, LATE_KEY);
        if (world.random("episodes").chance(0.5)) {
            isDeleted.put(LATE_KEY, true);
            bucket.delete(LATE_KEY);
        } else {
            bucket.put(LATE_KEY, "new");
        }
        awaitCurrent();
        trap = null;
        trapped.released.complete(null);
        world.sleep(PAST_A_HEARTBEAT);
    }

    /** A node loses power with the only copy of some writes, which its own consumer may have handled. */
    private void dieWithHandledWrites(Bucket<String, String> bucket) throws InterruptedException {
        SimulatedHost victim = cluster.hosts().stream()
                .filter(host -> living().stream()
                        .anyMatch(consumer -> consumer.caller.platform() == cluster.platform(host.index())))
                .findFirst()
                .orElse(null);
        if (victim == null) {
            return;
        }
        List<String> keys =
                IntStream.range(0, LOST_KEYS).mapToObj(i -> "lost-" + i).toList();
        for (String key : keys) {
            isDeleted.put(key, false);
            bucket.put(key, "synced");
        }
        checkSink(bucket);
        world.sleep(PAST_A_HEARTBEAT);
        cluster.network().conditions().lostMessages =
                (to, message) -> FollowerFaults.isRepair(message) || message instanceof ReplicaMessage.Replicate;
        victim.disk().faults().holdSyncsUntil(world.now() + PAST_A_HEARTBEAT.toNanos());
        AsyncBucket<String, String> own = open(cluster.node(victim.index())).async();
        keys.forEach(key -> own.put(key, "unsynced"));
        world.sleep(BEFORE_A_HEARTBEAT);
        victim.crashAndLoseAllUnsynced();
        cluster.network().heal();
        victim.disk().faults().clear();
        victim.startIfDown();
        cluster.settle();
        world.sleep(Duration.ofNanos(MAX_ABSENCE_NANOS));
    }

    private void trapAndReplaceConsumer(Bucket<String, String> bucket, String key) throws InterruptedException {
        int count = living().size();
        trap = key;
        trapped = null;
        isDeleted.put(key, false);
        bucket.put(key, "old");
        world.await("a consumer has received key " + key, () -> trapped != null);
        world.sleep(PAST_A_HEARTBEAT);
        trapped.mustLeave = true;
        world.await("the consumer has been replaced", () -> !consumers.contains(trapped) && living().size() == count);
    }

    // ---- the checks

    private List<GroupConsumer> living() {
        return consumers.stream()
                .filter(consumer -> consumer.caller.platform().isAlive())
                .toList();
    }

    /** Calls {@code awaitCurrent} in the process of a consumer. The nodes of all callers may have left, so it adds one. */
    private void awaitCurrent() throws InterruptedException {
        if (living().isEmpty()) {
            Callers.start(world, cluster, "spare", 1, Callers.Placement.CLIENTS, this::consume);
            world.await("a consumer has joined", () -> !living().isEmpty());
        }
        GroupConsumer any = living().get(0);
        CompletableFuture<Void> current =
                world.spawn(any.caller.platform(), "await", () -> any.subscription.awaitCurrent(CATCH_UP));
        world.await("the group is current", current::isDone);
    }

    private void checkSink(Bucket<String, String> bucket) throws InterruptedException {
        awaitCurrent();
        for (String key : isDeleted.keySet()) {
            List<String> stored = bucket.fetch(key).values().stream().sorted().toList();
            if (!sink.values(key).equals(stored) && !sink.hasLateWriteOfDeadProcess(key)) {
                world.fail(
                        Checker.FOLLOWER_DIVERGED,
                        "the bucket has " + stored + " for key " + key + ", but the group's sink has "
                                + sink.values(key));
            }
        }
    }

    /** Each new key must go to one consumer, and each consumer must get keys of its part of the partitions. */
    private void checkShares(Bucket<String, String> bucket) throws InterruptedException {
        for (int i = 0; i < FINAL_KEYS; i++) {
            bucket.put("final-" + i, "final");
        }
        awaitCurrent();
        List<Integer> counts =
                living().stream().map(consumer -> consumer.finalKeys.size()).toList();
        int partitions = cluster.registry().newestState().orElseThrow().ring().partitions();
        long busy = counts.stream().filter(count -> count > 0).count();
        if (counts.stream().mapToInt(count -> count).sum() != FINAL_KEYS
                || busy < Math.min(partitions, counts.size())) {
            world.fail(
                    Checker.FOLLOWER_DIVERGED,
                    "the consumers have handled " + counts + " of " + FINAL_KEYS + " new keys in " + partitions
                            + " partitions");
        }
    }
}
