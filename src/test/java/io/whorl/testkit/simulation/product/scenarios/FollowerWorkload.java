package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Conflicts;
import io.whorl.api.Durability;
import io.whorl.api.Quorums;
import io.whorl.api.ReadOptions;
import io.whorl.api.Versioned;
import io.whorl.api.WhorlException;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.Callers;
import io.whorl.testkit.simulation.product.ClusterBuilder;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.product.scenarios.FollowedWrites.Write;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * What the scenarios of streams, views and near caches have in common: a bucket, its writers, the faults, and the check
 * that every follower comes to equal the bucket (C1, C5).
 *
 * <p>A seed has either the general faults or a series of {@linkplain FollowerFaults episodes}. The writers rest after each
 * episode until the followers equal the bucket, because a further write of a key would repair a follower that has missed
 * the previous one.
 */
final class FollowerWorkload {
    private static final String BUCKET = "followed";
    private static final int REPLICAS = 3;
    private static final int WRITERS = 4;
    private static final int FOLLOWERS = 3;
    private static final int KEYS = 32;

    /** Only one key in this many gets undecodable values. */
    private static final int UNDECODABLE_KEY_STRIDE = 8;

    /** Three of these do not fit in the response to a poll. */
    private static final int LARGE_VALUE_BYTES = 3_000;

    /** Two of these fill a page of a listing. */
    private static final int BALLAST_BYTES = 270_000;

    private static final long MEAN_WRITE_PAUSE_NANOS = 250 * Kernel.MILLI;

    /** The general faults last much longer than the writes of all episodes, so their callers pause longer. */
    private static final int GENERAL_PAUSE_FACTOR = 4;

    private static final Duration WRITE_TIMEOUT = Duration.ofMillis(700);
    private static final Duration TIME_PER_EPISODE = Duration.ofSeconds(12);
    private static final long MEAN_STALL_NANOS = Kernel.SECOND;
    private static final long MAX_EXPIRY_MILLIS = 8_000;

    /** Covers an absence, a lost query, the timeout of a floor, a listing, and the retries of a subscriber. */
    private static final long CATCH_UP_NANOS = 240 * Kernel.SECOND;

    private static final long MAX_COMPARISON_PAUSE_NANOS = 16 * Kernel.SECOND;

    /** What one follower keeps of the bucket. */
    interface Copy {
        /** Describes how the copy differs from the bucket's state of a key, if it does. */
        Optional<String> differenceFrom(String key, List<String> state);
    }

    private record Registration(Caller caller, Copy copy) {}

    private final World world;
    private final SplitMixRandom random;
    private final FollowedWrites writes = new FollowedWrites();
    private final List<String> keys =
            IntStream.range(0, KEYS).mapToObj(i -> "k" + i).toList();
    private final List<String> allKeys = new ArrayList<>(keys);

    /** The latest read of each key by any writer. */
    private final Map<String, Versioned<String>> reads = new HashMap<>();

    private final Map<Integer, Registration> copies = new TreeMap<>();
    private final boolean hasEpisodes;
    private final boolean isStrict;
    private final double largeFraction;
    private SimulatedCluster cluster;
    private boolean faulty;
    private int valueCount;

    FollowerWorkload(World world) {
        this.world = world;
        this.random = world.random("workload");
        this.hasEpisodes = random.chance(0.75);
        this.isStrict = random.chance(hasEpisodes ? 0.3 : 0.5);
        this.largeFraction = random.chance(0.5) ? 0.5 : 0;
    }

    /** Runs the scenario. Each follower {@linkplain #register registers} its copy, and runs until its caller stops. */
    void run(Callers.Program follower) throws InterruptedException {
        cluster = startCluster();
        createBucket();
        Callers writers = Callers.start(world, cluster, "writers", WRITERS, Callers.Placement.ANYWHERE, caller -> {
            keepWriting(caller, open(caller.whorl(), FollowedValues.CODEC));
        });
        Callers followers =
                Callers.start(world, cluster, "followers", FOLLOWERS, Callers.Placement.ANYWHERE, caller -> {
                    register(caller, null);
                    follower.run(caller);
                });
        if (hasEpisodes) {
            runEpisodes();
        } else {
            faulty = true;
            world.injectFaults();
            faulty = false;
            cluster.settle();
        }
        writers.stop();
        awaitEqualCopies();
        followers.stop();
    }

    private SimulatedCluster startCluster() throws InterruptedException {
        ClusterBuilder builder = world.cluster("simulated");
        if (hasEpisodes) {
            int partitions = random.pick(List.of(1, 1, 2, 4));
            long dotLogLimit = random.pick(List.of(8L, 1_000_000L, 1_000_000L));
            Duration retirementInterval = Duration.ofSeconds(random.pick(List.of(2, 2, 3_600)));
            builder.nodes(world.settings().nodes().orElse(3 + random.below(2)))
                    .without(EnumSet.allOf(FaultClass.class))
                    .options(config -> config.with(NodeOptions.PARTITIONS, partitions)
                            .with(NodeOptions.DOT_LOG_LIMIT, dotLogLimit)
                            .with(NodeOptions.RETIREMENT_INTERVAL, retirementInterval)
                            .with(NodeOptions.RETIREMENT_THRESHOLD, 1));
        }
        if (!isStrict) {
            builder = hasEpisodes ? builder.permitDataLoss() : builder.permitHostLoss();
        }
        return builder.start();
    }

    private void createBucket() throws InterruptedException {
        cluster.anyNode()
                .createBucket(
                        BUCKET,
                        BucketOptions.builder()
                                .conflicts(Conflicts.SIBLINGS)
                                .replicas(REPLICAS)
                                .readQuorum(isStrict ? 2 : 1 + random.below(2))
                                .writeQuorum(isStrict || random.chance(0.3) ? 2 : 1)
                                .quorums(isStrict ? Quorums.STRICT : Quorums.SLOPPY)
                                .durability(isStrict ? Durability.FSYNC : Durability.ASYNC)
                                .build());
        cluster.awaitReady();
        Bucket<String, String> bucket = open(cluster.anyNode(), FollowedValues.CODEC);
        keys.forEach(key -> reads.put(key, bucket.fetch(key)));
        // These keys never change. They sort last, so large ones make a listing go on after it has passed the others.
        boolean hasSeveralPages = hasEpisodes && random.chance(0.4);
        for (String key : List.of("z0", "z1", "z2")) {
            String value = FollowedValues.of("", ++valueCount, hasSeveralPages ? BALLAST_BYTES : 0);
            writes.begin(key, value, List.of(), world.now(), bucket, false);
            bucket.put(key, value, bucket.fetch(key).context());
            allKeys.add(key);
        }
        // No power loss may undo these writes, or a view could find nothing that it can decode.
        world.sleep(Duration.ofSeconds(2));
    }

    private void runEpisodes() throws InterruptedException {
        FollowerFaults faults = new FollowerFaults(world, cluster);
        for (long left = Math.max(1, world.duration().dividedBy(TIME_PER_EPISODE)); left > 0; left--) {
            faulty = true;
            faults.runEpisode(() -> faulty = false);
            cluster.awaitReady();
            awaitEqualCopies();
        }
    }

    // ---- writes

    /** Writes random keys while there are faults, until the caller stops. */
    void keepWriting(Caller caller, Bucket<String, String> bucket) throws InterruptedException {
        SplitMixRandom own = caller.random().fork("writes");
        while (!caller.isStopping()) {
            if (faulty) {
                try {
                    write(bucket, own, !(caller.whorl() instanceof Whorl));
                    world.count(true);
                } catch (WhorlException e) {
                    world.count(false);
                }
            }
            pause(caller, MEAN_WRITE_PAUSE_NANOS);
        }
    }

    private void write(Bucket<String, String> handle, SplitMixRandom own, boolean isClient) {
        Bucket<String, String> bucket = handle.timeout(WRITE_TIMEOUT);
        String key = own.pick(keys);
        if (own.chance(0.7)) {
            reads.put(key, bucket.fetch(key));
        }
        Versioned<String> read = reads.get(key);
        String value = own.chance(0.3) ? null : newValue(key, own);
        Write write = writes.begin(key, value, read.values(), world.now(), handle, isClient);
        if (value == null) {
            bucket.delete(key, read.context());
        } else if (FollowedValues.expires(value)) {
            bucket.expireAfter(Duration.ofMillis(own.between(1_000, MAX_EXPIRY_MILLIS)))
                    .put(key, value, read.context());
        } else {
            bucket.put(key, value, read.context());
        }
        write.acknowledgedAt = world.now();
    }

    private String newValue(String key, SplitMixRandom own) {
        String mark = "";
        if (mayBeUndecodable(key) && own.chance(0.3)) {
            mark = FollowedValues.UNDECODABLE;
        } else if (hasEpisodes && own.chance(0.1)) {
            // Only episodes leave the clocks alone, so that all processes agree on what has expired.
            mark = FollowedValues.EXPIRING;
        }
        return FollowedValues.of(mark, ++valueCount, own.chance(largeFraction) ? LARGE_VALUE_BYTES : 0);
    }

    // ---- for the followers

    static Bucket<String, String> open(BucketOperations whorl, Codec<String> values) {
        return whorl.bucket(BUCKET, Codec.utf8(), values).resolvedBy(FollowedValues::join);
    }

    FollowedWrites writes() {
        return writes;
    }

    /** Returns the keys that change. */
    List<String> keys() {
        return keys;
    }

    /** Returns true for a key that never changes, and whose value may fill half a page. */
    boolean isBallast(String key) {
        return !keys.contains(key);
    }

    boolean mayBeUndecodable(String key) {
        return keys.indexOf(key) % UNDECODABLE_KEY_STRIDE == 0;
    }

    /** Returns true if every read that starts after an acknowledged write must see that write. */
    boolean isStrict() {
        return isStrict;
    }

    /** Returns true while writes go on. Only then may followers be slow, throw, or stop following. */
    boolean isFaulty() {
        return faulty;
    }

    /** Waits between two calls while writes go on, and otherwise before the caller checks for that again. */
    void pause(Caller caller, long meanNanos) throws InterruptedException {
        long mean = hasEpisodes ? meanNanos : GENERAL_PAUSE_FACTOR * meanNanos;
        caller.platform().sleep(faulty ? 1 + caller.random().exponential(mean) : Kernel.SECOND);
    }

    /** Sometimes blocks a thread on which the product has called the application. */
    void maybeStall(Caller caller, double probability) {
        if (faulty && caller.random().chance(probability)) {
            try {
                caller.platform().sleep(1 + caller.random().exponential(MEAN_STALL_NANOS));
            } catch (InterruptedException e) {
                world.fail(Checker.CALLER_FAILED, "the thread of a follower was interrupted");
            }
        }
    }

    /** Replaces the caller's copy. Null means that the caller has none at the moment. */
    void register(Caller caller, Copy copy) {
        copies.put(caller.index(), new Registration(caller, copy));
    }

    /** Fails the run if a state has a value that no caller wrote to its key. */
    void checkWritten(String follower, String key, List<String> state) {
        if (!state.stream().allMatch(value -> writes.isWrittenTo(key, value))) {
            world.fail(Checker.INVENTED_VALUE, follower + " has " + state + " for key " + key);
        } else {
            writes.observe(key, state);
        }
    }

    // ---- the comparison

    private void awaitEqualCopies() throws InterruptedException {
        long deadline = world.now() + CATCH_UP_NANOS;
        for (long pause = Kernel.SECOND; ; pause = Math.min(2 * pause, MAX_COMPARISON_PAUSE_NANOS)) {
            world.sleep(Duration.ofNanos(pause));
            Optional<String> difference = findDifference();
            if (difference.isEmpty()) {
                return;
            }
            if (world.now() > deadline) {
                world.fail(Checker.FOLLOWER_DIVERGED, difference.get());
            }
        }
    }

    private Optional<String> findDifference() {
        for (int index = 0; index < FOLLOWERS; index++) {
            if (!isFollowing(index) && !hasLeft(index)) {
                return Optional.of("follower " + index + " has not started");
            }
        }
        try {
            Map<String, String> stored = open(cluster.anyNode(), FollowedValues.CODEC)
                    .with(ReadOptions.quorum(Math.min(REPLICAS, cluster.hosts().size()))
                            .strict())
                    .getAll(allKeys);
            return IntStream.range(0, FOLLOWERS)
                    .mapToObj(index -> findDifference(index, stored))
                    .flatMap(Optional::stream)
                    .findFirst();
        } catch (WhorlException e) {
            return Optional.of("the bucket cannot be read: " + e);
        }
    }

    private Optional<String> findDifference(int index, Map<String, String> stored) {
        if (!isFollowing(index)) {
            return hasLeft(index) ? Optional.empty() : Optional.of("follower " + index + " has stopped");
        }
        Copy copy = copies.get(index).copy();
        for (String key : allKeys) {
            List<String> state = FollowedValues.split(stored.get(key));
            Optional<String> difference = copy.differenceFrom(key, state);
            if (difference.isPresent()) {
                return Optional.of("the bucket has " + state + " for key " + key + ", but follower " + index + " "
                        + difference.get());
            }
        }
        return Optional.empty();
    }

    /** All members are ready during a comparison, so a node that is down has left the cluster. */
    private boolean hasLeft(int index) {
        Registration registration = copies.get(index);
        return registration != null
                && registration.caller().whorl() instanceof Whorl
                && !registration.caller().platform().isAlive();
    }

    private boolean isFollowing(int index) {
        Registration registration = copies.get(index);
        return registration != null
                && registration.copy() != null
                && registration.caller().platform().isAlive();
    }
}
