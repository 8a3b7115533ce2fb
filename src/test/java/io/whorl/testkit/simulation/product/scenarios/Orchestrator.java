package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.core.ring.state.RebalanceProgress;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Starts and stops instances as a container platform does. A new instance gets an empty disk, and the address that was free longest. */
final class Orchestrator {
    private final World world;
    private final SimulatedCluster cluster;
    private final SplitMixRandom random;
    private final List<SimulatedHost> free;

    /** The instances that should run, oldest first. */
    private final List<SimulatedHost> instances;

    private final List<SimulatedHost> terminating = new ArrayList<>();

    Orchestrator(World world, SimulatedCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        this.random = world.random("orchestrator");
        this.free = new ArrayList<>(cluster.registry().unused());
        this.instances = new ArrayList<>(cluster.hosts());
        instances.forEach(SimulatedHost::permitLeaving);
    }

    List<SimulatedHost> instances() {
        return List.copyOf(instances);
    }

    SimulatedHost oldest() {
        return instances.get(0);
    }

    SimulatedHost start() {
        SimulatedHost host = free.remove(0);
        // All addresses are contact points, in place of a DNS name.
        host.wipe(cluster.joiningConfig(host.index(), cluster.registry().all(), Optional.empty()));
        host.permitLeaving();
        instances.add(host);
        host.startIfDown();
        return host;
    }

    /** Closes an instance's node, and discards the instance when that call returns. */
    void terminate(SimulatedHost host, Duration timeout) {
        close(host, timeout, () -> kill(host));
    }

    /** Like {@link #terminate}, but keeps the disk for {@link #restart}. */
    void suspend(SimulatedHost host, Duration timeout) {
        close(host, timeout, () -> {
            host.crash(false, random);
            terminating.remove(host);
            host.takeOutOfService();
        });
    }

    private void close(SimulatedHost host, Duration timeout, Runnable then) {
        if (!host.isRunning()) {
            kill(host);
            return;
        }
        instances.remove(host);
        terminating.add(host);
        world.spawn(cluster.platform(host.index()), "shutdown", () -> {
            cluster.node(host.index()).close(timeout);
            host.process().after(0, then);
        });
    }

    void restart(SimulatedHost host) {
        host.putInService(host.options());
        host.permitLeaving();
        instances.add(host);
        host.startIfDown();
    }

    void kill(SimulatedHost host) {
        if (host.isRunning()) {
            host.crash(false, random);
        }
        host.takeOutOfService();
        if (instances.remove(host) || terminating.remove(host)) {
            free.add(host);
        }
    }

    boolean isTerminating() {
        terminating.stream().filter(host -> !host.isRunning()).toList().forEach(this::kill);
        return !terminating.isEmpty();
    }

    void awaitTerminated() throws InterruptedException {
        world.await("the closed instances have ended", () -> !isTerminating());
    }

    /** Waits until all instances are ready. An instance that has stopped itself is replaced. */
    void awaitReady() throws InterruptedException {
        await(
                "all instances are ready",
                () -> instances.stream()
                        .allMatch(host -> cluster.node(host.index())
                                .ready()
                                .toCompletableFuture()
                                .isDone()));
    }

    /** Waits until the instances are exactly the members, and no slot moves. */
    void awaitStable() throws InterruptedException {
        await(
                "the cluster is stable",
                () -> instances.stream()
                        .allMatch(host -> host.node()
                                .state()
                                .filter(state -> RebalanceProgress.isStable(state)
                                        && state.members().size() == instances.size())
                                .isPresent()));
    }

    private void await(String description, BooleanSupplier condition) throws InterruptedException {
        if (!world.holdsWithin(Duration.ofMinutes(5), () -> {
            replaceStopped();
            return condition.getAsBoolean();
        })) {
            world.fail(
                    Checker.MOVES_LEFT,
                    "waited in vain until " + description + ": "
                            + instances.stream()
                                    .map(SimulatedHost::describeWaiting)
                                    .toList() + " in "
                            + cluster.registry()
                                    .newestState()
                                    .map(state -> state.members() + " with the voters " + state.voters()
                                            + " and the moves " + state.layout().moves()));
        }
    }

    private void replaceStopped() {
        for (SimulatedHost host : instances()) {
            if (!host.isRunning()) {
                kill(host);
                start();
            }
        }
    }
}
