package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.ReadOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.Layout;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.Callers;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A node joins while a client writes, and an operator raises and lowers the limit on the bandwidth of moves. Then the
 * joining node or one of its sources is killed. No node may exceed the limit, the join must end soon after the limit is
 * lifted, and no acknowledged write may be missing.
 */
public final class BandwidthScenario implements Scenario {
    private static final String BUCKET = "photos";
    private static final int KEYS = 512;
    private static final int VALUE_BYTES = 16 << 10;
    private static final long OWN_LIMIT = 32 << 10;
    private static final long RAISED_LIMIT = 1 << 20;
    private static final long LIFTED_LIMIT = 1 << 30;

    /** What may be in flight when a limit begins to apply: four pages of five values on each of two lanes. */
    private static final long SLACK_BYTES = 2 * 4 * 5 * VALUE_BYTES;

    private static final Duration PROPAGATION = Duration.ofMillis(500);
    private static final Duration SLOW_PHASE = Duration.ofSeconds(15);
    private static final Duration RAISED_PHASE = Duration.ofSeconds(1);

    /** At the nodes' own limit, the rest of the data would take much longer. */
    private static final Duration FINISH = Duration.ofSeconds(45);

    private static final long MEAN_PAUSE_NANOS = 500 * Kernel.MILLI;

    private final Set<String> acknowledged = new TreeSet<>();
    private final RepairTraffic traffic = new RepairTraffic();
    private World world;
    private SimulatedCluster cluster;
    private int writes;

    @Override
    public void run(World world) throws InterruptedException {
        this.world = world;
        SplitMixRandom random = world.random("operator");
        cluster = world.cluster("simulated")
                .nodes(3)
                .without(EnumSet.allOf(FaultClass.class))
                .options(config -> config.with(NodeOptions.PARTITIONS, 8)
                        .with(NodeOptions.REPAIR_BATCH_BYTES, VALUE_BYTES)
                        .with(NodeOptions.REPAIR_BYTES_PER_SECOND, OWN_LIMIT))
                .start();
        load();
        cluster.network().setObserver(traffic);
        Callers writers = Callers.start(world, cluster, "writer", 1, Callers.Placement.CLIENTS, this::write);

        SimulatedHost joiner = cluster.registry().unused().get(0);
        joiner.putInService(cluster.joiningConfig(joiner.index(), cluster.hosts(), Optional.empty()));
        joiner.startIfDown();
        checkTraffic(OWN_LIMIT, SLOW_PHASE);
        setLimit(OptionalLong.of(RAISED_LIMIT));
        checkTraffic(RAISED_LIMIT, RAISED_PHASE);
        setLimit(OptionalLong.empty());
        checkTraffic(OWN_LIMIT, SLOW_PHASE);

        (random.chance(0.5) ? joiner : random.pick(cluster.hosts())).crash(false, random);
        cluster.startAll();
        cluster.awaitReady();
        setLimit(OptionalLong.of(LIFTED_LIMIT));
        if (!world.holdsWithin(FINISH, this::hasJoined)) {
            world.fail(Checker.MOVES_LEFT, "the join is still slow " + FINISH + " after its limit was lifted");
        }
        writers.stop();
        cluster.settle();
        checkKeys(joiner);
    }

    private static Bucket<String, byte[]> photos(BucketOperations whorl) {
        return whorl.bucket(BUCKET, Codec.utf8(), Codec.bytes());
    }

    private void load() throws InterruptedException {
        Map<String, byte[]> values = new TreeMap<>();
        while (writes < KEYS) {
            values.put("key-" + writes++, new byte[VALUE_BYTES]);
        }
        photos(cluster.anyNode()).putAll(values);
        acknowledged.addAll(values.keySet());
        cluster.settle();
    }

    private void write(Caller caller) throws InterruptedException {
        while (!caller.isStopping()) {
            String key = "key-" + writes++;
            photos(caller.whorl()).put(key, new byte[1]);
            acknowledged.add(key);
            world.count(true);
            caller.platform().sleep(1 + caller.random().exponential(MEAN_PAUSE_NANOS));
        }
    }

    private void setLimit(OptionalLong bytesPerSecond) throws InterruptedException {
        cluster.anyNode().limitMoveBandwidth(bytesPerSecond);
        world.sleep(PROPAGATION);
    }

    /** A node may also use what it has saved up in a quarter of a second. */
    private void checkTraffic(long limit, Duration time) throws InterruptedException {
        traffic.clear();
        world.sleep(time);
        long allowed = limit * time.toSeconds() + limit / 4 + SLACK_BYTES;
        if (traffic.mostBytesOfOneNode() > allowed) {
            world.fail(
                    Checker.REPAIR_TRAFFIC,
                    "at a limit of " + limit + " bytes/s, the nodes have " + traffic + " in " + time);
        }
    }

    private boolean hasJoined() {
        Layout layout = cluster.registry().newestState().orElseThrow().layout();
        return layout.target().isEmpty() && layout.moves().isEmpty();
    }

    /** With R = 1, the new node answers from its own replicas. */
    private void checkKeys(SimulatedHost joiner) {
        Bucket<String, byte[]> photos = photos(cluster.node(joiner.index())).with(ReadOptions.quorum(1));
        for (String key : acknowledged) {
            if (!photos.containsKey(key)) {
                world.fail(Checker.LOST_WRITE, key + " is missing after the join");
            }
        }
    }
}
