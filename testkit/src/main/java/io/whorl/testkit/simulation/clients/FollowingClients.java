package io.whorl.testkit.simulation.clients;

import io.whorl.api.BucketOptions;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.changes.ChangeToken;
import io.whorl.core.changes.Follower;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.state.ClusterState;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.Record;
import io.whorl.testkit.simulation.SimulationOptions;
import io.whorl.testkit.simulation.checks.History;
import io.whorl.testkit.simulation.clients.FollowerCheck.FollowerCopy;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.Probe;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Followers of the workload's buckets: a view that runs throughout, a view and a plain stream that are away at times and
 * resume from their tokens, and a near cache. Once the cluster has settled, each must equal its bucket (C1, C5).
 */
public final class FollowingClients {
    private static final long MEAN_UPTIME_NANOS = 25 * Kernel.SECOND;
    private static final long MAX_ABSENCE_NANOS = 90 * Kernel.SECOND;
    private static final long MAX_INSERTION_DELAY_NANOS = 300 * Kernel.MILLI;

    private final Kernel kernel;
    private final SimulationOptions options;
    private final History history;
    private final HostRegistry hosts;
    private final ViolationLog violations;
    private final SimulatedClients clients;
    private final PlantedBugs bugs;
    private final SplitMixRandom random;
    private final ClientScheduler readers;
    private final List<MapFollower> followers = new ArrayList<>();
    private final List<FollowerProcess> processes = new ArrayList<>();
    private BucketDefinition cachedBucket;
    private SimulatedNearCache cache;
    private Follower cacheFollower;
    private boolean faulty;

    public FollowingClients(
            Kernel kernel,
            SimulationOptions options,
            History history,
            ViolationLog violations,
            SimulatedClients clients,
            PlantedBugs bugs,
            SplitMixRandom random) {
        this.kernel = kernel;
        this.options = options;
        this.history = history;
        this.hosts = history.hostRegistry();
        this.violations = violations;
        this.clients = clients;
        this.bugs = bugs;
        this.random = random;
        this.readers = new ClientScheduler(kernel, hosts, 2 * options.thinkTime(), random.fork("readers"));
    }

    /** Starts the followers, which run until {@link #end}. */
    public void begin(List<BucketDefinition> buckets) {
        faulty = true;
        new MapFollower("the view", random.pick(buckets), true);
        new MapFollower("the resuming view", random.pick(buckets), true).scheduleAbsence();
        new MapFollower("the resuming stream", random.pick(buckets), false).scheduleAbsence();
        cachedBucket = random.pick(buckets);
        cache = new SimulatedNearCache(cachedBucket, options.partitions());
        startCache(processOf(cachedBucket));
        // The list has the bucket's current options, and lacks the bucket once it is dropped.
        readers.begin((host, own) -> buckets.stream()
                .filter(bucket -> bucket.number() == cachedBucket.number())
                .findFirst()
                .ifPresent(bucket -> readThroughCache(host, bucket, own)));
    }

    /** Ends the absences, the stalls and the reads. The followers continue. */
    public void stop() {
        faulty = false;
        readers.stop();
        processes.forEach(FollowerProcess::stopStalling);
    }

    private FollowerProcess processOf(BucketDefinition bucket) {
        FollowerProcess process = new FollowerProcess(
                kernel, hosts, bucket, options.timeout(), random.fork("process-" + processes.size()));
        processes.add(process);
        history.followedBuckets().add(bucket.number());
        return process;
    }

    private void startCache(FollowerProcess process) {
        cacheFollower = new Follower(process, process, cache.scope(), cachedBucket.options(), cache, bugs);
        cacheFollower.startFromNow(options.timeout(), new Callback<>() {
            @Override
            public void onSuccess(Void result) {}

            @Override
            public void onFailure(Failure failure) {
                cache = new SimulatedNearCache(cachedBucket, options.partitions());
                process.schedule(Kernel.SECOND, () -> {
                    if (faulty) {
                        startCache(process);
                    }
                });
            }
        });
    }

    private void readThroughCache(SimulatedHost host, BucketDefinition bucket, SplitMixRandom own) {
        byte[] key = SimulatedClients.key(own.below(options.keys()));
        long delay = own.between(1, MAX_INSERTION_DELAY_NANOS);
        clients.read(host, bucket, key, new Callback<>() {
            @Override
            public void onSuccess(ReadResult read) {
                kernel.after(
                        delay, () -> kernel.probes().hitIf(Probe.READ_CACHED, cache.offer(cacheFollower, key, read)));
            }

            @Override
            public void onFailure(Failure failure) {}
        });
    }

    /** A follower with a map, over all of its subscriptions. */
    private final class MapFollower implements FollowerCopy {
        private final BucketDefinition bucket;
        private final FollowerProcess process;
        private FollowerMap map;
        private Follower follower;

        MapFollower(String name, BucketDefinition bucket, boolean isView) {
            this.bucket = bucket;
            this.process = processOf(bucket);
            this.map = new FollowerMap(
                    name + " of " + bucket.name(), bucket, options.partitions(), isView, violations, kernel);
            followers.add(this);
            subscribe();
            follower.startFromBeginning();
        }

        @Override
        public long bucketNumber() {
            return bucket.number();
        }

        /** Compares the map of the latest subscription. */
        @Override
        public Optional<String> differenceFrom(Map<ByteKey, Record> stored) {
            return map.differenceFrom(stored);
        }

        private void subscribe() {
            // With the default options, the map also gets the siblings that a last-write-wins bucket hides.
            follower = new Follower(process, process, map.scope(), BucketOptions.defaults(), map, bugs);
        }

        void scheduleAbsence() {
            process.schedule(random.exponential(MEAN_UPTIME_NANOS), () -> {
                if (faulty) {
                    follower.stop();
                    byte[] token = map.token();
                    map = map.checkpoint();
                    process.schedule(
                            random.between(0, random.chance(0.5) ? Kernel.SECOND : MAX_ABSENCE_NANOS),
                            () -> resume(token));
                }
            });
        }

        private void resume(byte[] token) {
            Optional<ClusterState> state = hosts.newestState();
            if (state.isEmpty()) {
                process.schedule(Kernel.SECOND, () -> resume(token));
            } else if (!history.followedBuckets().isEmpty()) {
                subscribe();
                follower.startAt(
                        ChangeToken.decode(token).positions(),
                        state.get().retirement().retired());
                scheduleAbsence();
            }
        }
    }

    /**
     * Waits until every follower equals the settled replicas. Returns false if there is a
     * violation. The comparison is skipped if hosts are permanently lost: a replica that lost power may then lack the
     * peers that it needs to serve followers again.
     */
    public boolean check() {
        if (!followers.isEmpty() && hosts.hasNoLostHosts()) {
            List<FollowerCopy> copies = new ArrayList<>(followers);
            copies.add(cache);
            new FollowerCheck(kernel, hosts, violations).awaitEqual(copies);
        }
        return violations.isEmpty();
    }

    /** Ends the followers. Once the nodes have restarted, they must not keep any dots. */
    public void end() {
        followers.forEach(each -> each.follower.stop());
        if (cacheFollower != null) {
            cacheFollower.stop();
        }
        history.followedBuckets().clear();
    }
}
