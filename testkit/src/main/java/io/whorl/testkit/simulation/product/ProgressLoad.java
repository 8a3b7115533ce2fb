package io.whorl.testkit.simulation.product;

import io.whorl.BucketOperations;
import io.whorl.api.WhorlException;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Repeats calls on every node and client of a cluster whose network is slow, but has no faults. It checks progress: each
 * caller must succeed while the others go on, and any call that fails ends the run. The modules of the adapters use it too.
 */
public final class ProgressLoad {
    private static final List<Integer> ROUND_TRIP_MILLIS = List.of(30, 100, 200, 300);
    private static final Duration NEAR_ROUND_TRIP = Duration.ofMillis(20);
    private static final int CALLS_PER_CALLER = 2;

    /** The machines that have the long round trip. */
    public enum DistantPart {
        ONE_NODE,
        ALL_NODES,
        CLIENTS
    }

    /** The machines of a run, and their distances. */
    public record LoadLayout(int nodes, int clients, DistantPart distant, Duration roundTrip) {
        /** Returns the layout of the world's seed. */
        public static LoadLayout draw(World world) {
            SplitMixRandom random = world.random("layout");
            return new LoadLayout(
                    3 + random.below(2),
                    1 + random.below(2),
                    random.pick(List.of(DistantPart.values())),
                    Duration.ofMillis(random.pick(ROUND_TRIP_MILLIS)));
        }
    }

    /** A process of the application, with its node or client. */
    public record AppInstance(int index, BucketOperations whorl, SimulatedPlatform platform) {}

    private final World world;
    private final LoadLayout layout;
    private final SimulatedCluster cluster;
    private final List<AppInstance> instances = new ArrayList<>();
    private final List<CompletableFuture<Void>> callers = new ArrayList<>();
    private int unfinishedCallers;
    private boolean isStopping;

    /**
     * Starts the nodes and the clients.
     *
     * @param createBuckets runs on a node before the network becomes slow
     */
    public ProgressLoad(World world, LoadLayout layout, Consumer<BucketOperations> createBuckets)
            throws InterruptedException {
        this.world = world;
        this.layout = layout;
        this.cluster = world.cluster("simulated")
                .nodes(layout.nodes())
                .options(config -> config.with(NodeOptions.PARTITIONS, 8))
                .without(EnumSet.allOf(FaultClass.class))
                .start();
        createBuckets.accept(cluster.node(0));
        cluster.settle();
        for (int i = 0; i < layout.nodes(); i++) {
            instances.add(new AppInstance(i, cluster.node(i), cluster.platform(i)));
        }
        List<SimulatedHost> clients = new ArrayList<>();
        for (int i = 0; i < layout.clients(); i++) {
            Machine machine = world.newMachine();
            clients.add(machine.host());
            instances.add(new AppInstance(instances.size(), machine.connect(cluster), machine.platform()));
        }
        List<SimulatedHost> nodes = cluster.hosts();
        List<SimulatedHost> distant = switch (layout.distant()) {
            case ONE_NODE -> List.of(world.random("distant").pick(nodes));
            case ALL_NODES -> nodes;
            case CLIENTS -> clients;
        };
        cluster.network().slow(nodes, nodes, NEAR_ROUND_TRIP.toNanos() / 2);
        cluster.network().slow(distant, nodes, layout.roundTrip().toNanos() / 2);
        cluster.network().slow(nodes, distant, layout.roundTrip().toNanos() / 2);
    }

    /** Returns the nodes, followed by the clients. */
    public List<AppInstance> instances() {
        return List.copyOf(instances);
    }

    /** Moves the wall clocks of all nodes, and thus the cluster time. */
    public void shiftClocks(Duration shift) {
        cluster.hosts().forEach(host -> host.clock().jump(shift.toMillis()));
    }

    /** Starts a thread of an instance that repeats a call, with a pause after each. */
    public void repeat(AppInstance instance, String name, Duration pause, World.Task call) {
        String caller = name + "-" + instance.index();
        unfinishedCallers++;
        callers.add(world.spawn(instance.platform(), caller, () -> {
            for (int calls = 1; !isStopping; calls++) {
                try {
                    call.run();
                } catch (WhorlException e) {
                    world.fail(Checker.UNAVAILABLE, caller + " failed without a fault in " + layout + ": " + e);
                }
                world.count(true);
                unfinishedCallers -= calls == CALLS_PER_CALLER ? 1 : 0;
                instance.platform().sleep(pause.toNanos());
            }
        }));
    }

    /** Waits until each caller has succeeded twice. */
    public void awaitEachCaller() throws InterruptedException {
        world.await("each caller has succeeded in " + layout, () -> unfinishedCallers == 0);
    }

    /** Lets the load go on for the given time after each caller has succeeded, and then waits for the last calls. */
    public void stopAfter(Duration time) throws InterruptedException {
        awaitEachCaller();
        world.sleep(time);
        isStopping = true;
        callers.forEach(world.home().platform()::join);
    }
}
