package io.whorl.benchmarks.aged;

import io.whorl.benchmarks.aged.SteadyChurn.MeasuredRequest;
import io.whorl.core.config.Config;
import io.whorl.core.config.ConfigOption;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.spi.Space;
import io.whorl.internal.client.ConnectedClient;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Three simulated nodes under a {@link SteadyChurn}. Node 0 never restarts, so its heap keeps all that it has ever leaked. */
final class AgingCluster {
    private static final int NODES = 3;

    private static final Duration PAUSE = Duration.ofSeconds(10);

    private final World world;
    private final SimulatedCluster cluster;
    private final SteadyChurn churn;

    AgingCluster(World world, int partitions, int keys, RocksCopy files) throws InterruptedException {
        this.world = world;
        // The name seeds the lanes and the latency, which must be the same in both clusters.
        this.cluster = world.cluster("measured")
                .nodes(NODES)
                .options(config -> withDefaults(config).with(NodeOptions.PARTITIONS, partitions))
                .start();
        files.follow(cluster.hosts().get(0).disk());
        this.churn = new SteadyChurn(world.home().platform(), keys);
        churn.load(cluster.node(0));
    }

    /** The simulator draws these options from its seed. */
    private static Config withDefaults(Config drawn) {
        Config config = drawn;
        for (ConfigOption<?> option : List.of(
                NodeOptions.REPAIR_INTERVAL,
                NodeOptions.PROBE_INTERVAL,
                NodeOptions.SYNC_INTERVAL,
                NodeOptions.RETIREMENT_INTERVAL,
                NodeOptions.RETIREMENT_THRESHOLD,
                NodeOptions.ZONE)) {
            config = withDefault(config, option);
        }
        return config;
    }

    private static <T> Config withDefault(Config config, ConfigOption<T> option) {
        return config.with(option, Config.DEFAULTS.get(option));
    }

    /** Restarts nodes, and in between lets a fourth node come and go. Every process writes. */
    void age(int restarts, int visitors) throws InterruptedException {
        int visited = 0;
        for (int restart = 1; restart <= restarts; restart++) {
            restart(1 + restart % (NODES - 1));
            for (; visited < (long) visitors * restart / restarts; visited++) {
                addAndRemoveNode();
            }
            if (restart % Math.max(1, restarts / 10) == 0) {
                System.out.println("aged by " + restart + " restarts and " + visited + " visitors");
            }
        }
    }

    private void restart(int index) throws InterruptedException {
        cluster.stop(index);
        cluster.startAll();
        world.sleep(PAUSE);
        cluster.awaitReady();
        churn.runRound(cluster.node(index));
    }

    private void addAndRemoveNode() throws InterruptedException {
        SimulatedHost host = cluster.registry().all().get(NODES);
        host.wipe(cluster.joiningConfig(NODES, cluster.hosts(), Optional.empty()));
        host.startIfDown();
        cluster.settle();
        churn.runRound(cluster.node(NODES));
        host.permitLeaving();
        world.spawn(cluster.platform(NODES), "leave", () -> cluster.node(NODES).leave());
        world.sleep(PAUSE);
        world.await(host + " has left", () -> !host.isInService());
        cluster.settle();
        useThroughEveryCaller();
    }

    void useThroughEveryCaller() {
        for (int index = 0; index < NODES; index++) {
            churn.runRound(cluster.node(index));
        }
        try (ConnectedClient client = world.home().connect(cluster)) {
            churn.runRound(client);
        }
        churn.useTemporaryBucket(cluster.node(0));
    }

    void verify() {
        churn.verify(cluster.node(0));
    }

    void send(MeasuredRequest kind, int count) {
        churn.run(count, churn.requests(cluster.node(0), kind));
    }

    /** Returns the bytes of all nodes' stored keys and values, by key space and, for metadata, by tag. */
    Map<String, Long> storedBytes() {
        Map<String, Long> bytes = new TreeMap<>();
        for (SimulatedHost host : cluster.hosts()) {
            for (Space space : Space.values()) {
                host.disk()
                        .range(space, new byte[0], null)
                        .forEach((key, value) -> bytes.merge(
                                space == Space.META ? space + " " + (char) key[0] : space.toString(),
                                (long) key.length + value.length,
                                Long::sum));
            }
        }
        return bytes;
    }

    Map<String, Long> heapBytes() {
        return ReachableHeap.of(cluster.node(0));
    }
}
