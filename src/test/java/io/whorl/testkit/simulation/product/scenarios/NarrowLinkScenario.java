package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.KeyEvent;
import io.whorl.api.ReadOptions;
import io.whorl.api.Registers;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.product.NarrowLink;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SimulatedNetwork;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Background work crosses a {@link NarrowLink} between two zones. It must end within a bound that follows from its bytes and the
 * bandwidth, while a caller's reads across the same link keep succeeding soon.
 */
public final class NarrowLinkScenario implements Scenario {
    private static final int NODES = 6;
    private static final List<Long> BANDWIDTHS = List.of(125_000L, 500_000L, 2_500_000L);
    private static final List<Integer> VALUE_SIZES = List.of(4_000, 10_000, 20_000);
    private static final int MIN_TOTAL_BYTES = 3_000_000;
    private static final int MIN_KEYS = 30;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration MAX_READ_TIME = Duration.ofSeconds(1);

    /** What crosses the link. */
    enum BackgroundWork {
        PULLS,
        STREAMS,
        HINTS,
        JOIN,
        REGISTERS,
        LISTING,
        CHANGES
    }

    private World world;
    private SimulatedCluster cluster;
    private List<SimulatedHost> near;
    private List<SimulatedHost> far;
    private long bytesPerSecond;
    private int valueBytes;
    private int keys;
    private boolean isDone;

    @Override
    public String name() {
        return "narrow-link";
    }

    @Override
    public void run(World world) throws InterruptedException {
        SplitMixRandom random = world.random("link");
        run(world, random.pick(List.of(BackgroundWork.values())), random.pick(BANDWIDTHS), random.pick(VALUE_SIZES));
    }

    void run(World world, BackgroundWork work, long bytesPerSecond, int valueBytes) throws InterruptedException {
        this.world = world;
        this.bytesPerSecond = bytesPerSecond;
        this.valueBytes = valueBytes;
        this.keys = Math.max(MIN_KEYS, MIN_TOTAL_BYTES / valueBytes);
        cluster = world.cluster("simulated")
                .nodes(NODES)
                .without(EnumSet.allOf(FaultClass.class))
                .options(config -> configure(config, work))
                .start();
        near = cluster.hosts().subList(0, NODES / 2);
        far = cluster.hosts().subList(NODES / 2, NODES);
        // With two replicas, each zone has one, and fallback nodes for the other.
        int replicas = work == BackgroundWork.PULLS || work == BackgroundWork.STREAMS ? NODES : 2;
        cluster.node(0)
                .createBucket(
                        "photos",
                        BucketOptions.builder()
                                .replicas(replicas)
                                .readQuorum(2)
                                .writeQuorum(2)
                                .build());
        cluster.settle();
        switch (work) {
            case PULLS, STREAMS, HINTS -> repairAfterCut(work, replicas / 2);
            case JOIN, REGISTERS -> join(work);
            case LISTING, CHANGES -> follow(work);
        }
    }

    private static Config configure(Config config, BackgroundWork work) {
        boolean isNear = IntStream.range(0, NODES / 2)
                .mapToObj(SimulatedHost::address)
                .anyMatch(address -> config.find(NodeOptions.ADVERTISE).equals(Optional.of(address)));
        Config zoned = config.with(NodeOptions.ZONE, isNear ? "near" : "far").with(NodeOptions.PARTITIONS, 16);
        return switch (work) {
            case STREAMS -> zoned.with(NodeOptions.DOT_LOG_LIMIT, 1L);
            // With the simulator's short interval, one value from each member would get the new node marked dead.
            case JOIN, REGISTERS ->
                zoned.with(NodeOptions.PROBE_INTERVAL, Config.DEFAULTS.get(NodeOptions.PROBE_INTERVAL));
            default -> zoned;
        };
    }

    private static Bucket<String, byte[]> photos(BucketOperations whorl) {
        return whorl.bucket("photos", Codec.utf8(), Codec.bytes());
    }

    private long totalBytes() {
        return (long) keys * valueBytes;
    }

    private void load() {
        load(0, keys);
    }

    private void load(int firstKey, int endKey) {
        Bucket<String, byte[]> photos = photos(cluster.node(0));
        for (int i = firstKey; i < endKey; i++) {
            photos.put("key-" + i, new byte[valueBytes]);
            world.count(true);
        }
    }

    private void loadRegisters() {
        Registers<String, byte[]> originals = cluster.node(0).registers("originals", Codec.utf8(), Codec.bytes());
        for (int i = 0; i < keys; i++) {
            originals.putIfAbsent("key-" + i, new byte[valueBytes]);
            world.count(true);
        }
    }

    private void repairAfterCut(BackgroundWork work, int farReplicas) throws InterruptedException {
        cluster.network().cut(near, far);
        cluster.network().cut(far, near);
        world.sleep(Duration.ofNanos(SimulatedNetwork.MAX_DETECTION_NANOS).plusSeconds(2));
        load();
        world.sleep(Duration.ofSeconds(3));
        NarrowLink link = new NarrowLink(world, cluster.network(), near, far, bytesPerSecond);
        cluster.network().heal();
        cluster.awaitReady();
        CompletableFuture<?> repaired = cluster.node(0).nextMayStop().toCompletableFuture();
        check(
                link,
                work,
                farReplicas * totalBytes(),
                cluster.node(NODES - 1),
                () -> repaired.isDone()
                        && near.stream()
                                .allMatch(host ->
                                        host.node().monitor().hintBudget().bytes() == 0));
        Bucket<String, byte[]> local = photos(cluster.node(NODES - 1)).local();
        if (local.scan().keys().count() != keys) {
            world.fail(Checker.LOST_WRITE, "the far zone lacks keys after " + work);
        }
    }

    /** The new node outweighs the rest of its zone, and so receives nearly one copy of everything. */
    private void join(BackgroundWork work) throws InterruptedException {
        if (work == BackgroundWork.REGISTERS) {
            loadRegisters();
        } else {
            load();
        }
        SimulatedHost joiner = cluster.registry().unused().get(0);
        NarrowLink link = new NarrowLink(world, cluster.network(), cluster.hosts(), List.of(joiner), bytesPerSecond);
        joiner.putInService(cluster.joiningConfig(joiner.index(), cluster.hosts(), Optional.empty())
                .with(NodeOptions.WEIGHT, 20));
        joiner.startIfDown();
        world.await(
                "the node has joined",
                () -> joiner.isReady()
                        && cluster.node(joiner.index())
                                .ready()
                                .toCompletableFuture()
                                .isDone());
        check(
                link,
                work,
                totalBytes(),
                cluster.node(joiner.index()),
                () -> cluster.registry()
                        .newestState()
                        .orElseThrow()
                        .layout()
                        .target()
                        .isEmpty());
    }

    private void follow(BackgroundWork work) throws InterruptedException {
        BucketOperations client = world.home().connect(cluster);
        NarrowLink link = new NarrowLink(
                world, cluster.network(), cluster.hosts(), List.of(world.home().host()), bytesPerSecond);
        if (work == BackgroundWork.LISTING) {
            load();
        }
        Set<String> received = new TreeSet<>();
        photos(client).changes().fromBeginning().subscribe(event -> {
            if (event instanceof KeyEvent.Changed<String, byte[]> changed) {
                received.add(changed.key());
            }
        });
        if (work == BackgroundWork.CHANGES) {
            world.sleep(Duration.ofSeconds(3));
            // Among distant nodes, one writer alone would need longer than the link's time limit.
            world.spawn("first writer", () -> load(0, keys / 2));
            world.spawn("second writer", () -> load(keys / 2, keys));
        }
        check(link, work, totalBytes(), client, () -> received.size() == keys);
    }

    private void check(
            NarrowLink link, BackgroundWork work, long bytes, BucketOperations reader, BooleanSupplier hasEnded)
            throws InterruptedException {
        Bucket<String, byte[]> fromAll = photos(reader)
                .with(ReadOptions.quorum(reader.buckets().get("photos").replicas())
                        .strict()
                        .timeout(Duration.ofSeconds(30)));
        List<Long> times = new ArrayList<>();
        CompletableFuture<Void> reads = world.spawn("reader", () -> {
            do {
                long began = world.now();
                fromAll.get("absent");
                times.add(world.now() - began);
                world.sleep(Duration.ofMillis(500));
            } while (!isDone);
        });
        link.checkEnds(work + " of values of " + valueBytes + " bytes", bytes, hasEnded);
        isDone = true;
        world.home().platform().join(reads);
        times.sort(null);
        long slowest = times.get(times.size() - 1);
        if (slowest > DEFAULT_TIMEOUT.toNanos()) {
            world.fail(
                    Checker.LATE_OUTCOME,
                    "during " + work + " at " + bytesPerSecond + " bytes/s, a read took " + slowest / Kernel.MILLI
                            + " ms");
        }
        long median = times.get((times.size() - 1) / 2);
        if (median > MAX_READ_TIME.toNanos()) {
            world.fail(
                    Checker.LATE_OUTCOME,
                    "during " + work + " at " + bytesPerSecond + " bytes/s, half of the reads took "
                            + median / Kernel.MILLI + " ms or more");
        }
    }
}
