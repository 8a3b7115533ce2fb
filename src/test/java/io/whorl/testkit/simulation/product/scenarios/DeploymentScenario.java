package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.NodeId;
import io.whorl.internal.node.EmbeddedNode;
import io.whorl.internal.platform.Platform;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.product.Machine;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A platform replaces, scales and kills the instances of an application, without an operator. No acknowledged write may be lost,
 * and in the end the running instances must be exactly the members. In a run without faults, an orderly step fails no call.
 *
 * <p>A crash takes a disk with it, and the cluster survives only one such loss at a time. A run therefore has either crashes or
 * the faults that can get a running member removed. Faults of messages and slow disks occur in both.
 */
public final class DeploymentScenario implements Scenario {
    private static final int STEPS = 2;
    private static final int MAX_PARTITIONS = 4;
    private static final Duration FAULT_PHASE = Duration.ofSeconds(40);
    private static final Duration AMPLE_TIME = Duration.ofMinutes(5);
    private static final Set<FaultClass> MILD_FAULTS =
            EnumSet.of(FaultClass.REPEAT, FaultClass.REORDER, FaultClass.DELAY, FaultClass.SLOW_DISK, FaultClass.CLOCK);
    private static final Set<FaultClass> OUTAGES = EnumSet.of(
            FaultClass.LOSS,
            FaultClass.CLOG,
            FaultClass.SPLIT,
            FaultClass.PAUSE,
            FaultClass.HALF_OPEN,
            FaultClass.EXECUTED_BUT_FAILED);

    enum InstanceKind {
        EPHEMERAL_ON_DISK,
        EPHEMERAL_IN_MEMORY,
        PLAIN_IN_MEMORY
    }

    enum DeploymentStep {
        NEW_FIRST,
        OLD_FIRST,
        TWO_AT_ONCE,
        DOWN_TO_ONE_AND_UP,
        TIME_RUNS_OUT,
        KILL_AND_REPLACE,
        KILL_AND_WAIT,
        KILL_WHILE_LEAVING,
        KILL_WHILE_JOINING,
        CUT_OFF,
        CLOSE_ALL_AND_RESTART;

        boolean isOrderly() {
            return compareTo(TIME_RUNS_OUT) <= 0;
        }
    }

    private World world;
    private SplitMixRandom random;
    private SimulatedCluster cluster;
    private Orchestrator platform;
    private boolean haveFaultsEnded;

    @Override
    public void run(World world) throws InterruptedException {
        SplitMixRandom plan = world.random("plan");
        InstanceKind kind = plan.chance(0.2)
                ? InstanceKind.PLAIN_IN_MEMORY
                : plan.pick(List.of(InstanceKind.EPHEMERAL_ON_DISK, InstanceKind.EPHEMERAL_IN_MEMORY));
        Set<FaultClass> faults = plan.chance(0.3) ? EnumSet.noneOf(FaultClass.class) : EnumSet.copyOf(MILD_FAULTS);
        DeploymentStep last = switch (kind) {
            case EPHEMERAL_ON_DISK -> DeploymentStep.CLOSE_ALL_AND_RESTART;
            case EPHEMERAL_IN_MEMORY -> DeploymentStep.CUT_OFF;
            case PLAIN_IN_MEMORY -> plan.pick(List.of(DeploymentStep.NEW_FIRST, DeploymentStep.OLD_FIRST));
        };
        if (kind != InstanceKind.PLAIN_IN_MEMORY && !faults.isEmpty() && plan.chance(0.4)) {
            faults.addAll(OUTAGES);
            last = DeploymentStep.DOWN_TO_ONE_AND_UP;
        }
        // Without the option, only the next node that joins makes up for a closed one, so the order must stay the same.
        DeploymentStep first = kind == InstanceKind.PLAIN_IN_MEMORY ? last : DeploymentStep.NEW_FIRST;
        List<DeploymentStep> possible = List.copyOf(EnumSet.range(first, last));
        deploy(
                world,
                kind,
                plan.pick(List.of(3, 3, 4, 5)),
                faults,
                Stream.generate(() -> plan.pick(possible)).limit(STEPS).toList());
    }

    void deploy(World world, InstanceKind kind, int size, Set<FaultClass> faults, List<DeploymentStep> steps)
            throws InterruptedException {
        this.world = world;
        this.random = world.random("steps");
        cluster = world.cluster("simulated")
                .nodes(size)
                .options(config -> config.with(NodeOptions.ZONE, "")
                        .with(NodeOptions.PARTITIONS, Math.min(MAX_PARTITIONS, config.get(NodeOptions.PARTITIONS)))
                        .with(NodeOptions.EPHEMERAL, kind != InstanceKind.PLAIN_IN_MEMORY)
                        .with(NodeOptions.PERSISTENT, kind == InstanceKind.EPHEMERAL_ON_DISK))
                .without(Stream.of(FaultClass.values())
                        .filter(fault -> !faults.contains(fault))
                        .toList())
                .start();
        platform = new Orchestrator(world, cluster);
        DeploymentLoad load = startLoad();
        cluster.beginFaults();
        // Faults that follow each other closely may hold a deployment up for as long as they last.
        world.kernel().after(FAULT_PHASE.toNanos(), this::endFaults);
        for (DeploymentStep step : steps) {
            if (faults.isEmpty() && step.isOrderly()) {
                load.forbidFailures();
            } else {
                load.permitFailures();
            }
            take(step);
            platform.awaitReady();
        }
        platform.awaitTerminated();
        if (kind == InstanceKind.PLAIN_IN_MEMORY) {
            // A closed member stays until the next node joins.
            platform.start();
        }
        load.stop();
        endFaults();
        platform.awaitStable();
        cluster.settle();
        load.checkFinal(cluster.anyNode());
    }

    private void endFaults() {
        if (!haveFaultsEnded) {
            haveFaultsEnded = true;
            cluster.heal();
        }
    }

    private DeploymentLoad startLoad() {
        DeploymentLoad load = new DeploymentLoad(world, cluster.anyNode());
        for (SimulatedHost host : cluster.registry().all()) {
            cluster.runOnEveryStart(host.index(), "load", () -> {
                EmbeddedNode node = cluster.node(host.index());
                SimulatedPlatform process = cluster.platform(host.index());
                process.await(node.ready().toCompletableFuture(), Platform.FOREVER);
                load.run(node, process, () -> platform.instances().contains(host));
            });
        }
        Machine machine = world.newMachine();
        machine.runOnEveryStart("client", () -> load.run(machine.connect(cluster), machine.platform(), () -> true));
        return load;
    }

    private void take(DeploymentStep step) throws InterruptedException {
        if (step.compareTo(DeploymentStep.TIME_RUNS_OUT) >= 0) {
            platform.awaitStable();
        }
        SimulatedHost oldest = platform.oldest();
        switch (step) {
            case NEW_FIRST -> overlap();
            case OLD_FIRST -> replaceAfterClose(AMPLE_TIME);
            case TWO_AT_ONCE -> {
                for (int i = 0; i < 2; i++) {
                    platform.terminate(platform.oldest(), AMPLE_TIME);
                    platform.start();
                }
            }
            case DOWN_TO_ONE_AND_UP -> scaleDownAndUp();
            case TIME_RUNS_OUT -> replaceAfterClose(moment());
            case KILL_AND_REPLACE -> killAndReplace(oldest);
            case KILL_AND_WAIT -> {
                platform.kill(oldest);
                platform.awaitStable();
                platform.start();
            }
            case KILL_WHILE_LEAVING -> {
                platform.terminate(oldest, AMPLE_TIME);
                killAndReplace(oldest);
            }
            case KILL_WHILE_JOINING -> killAndReplace(platform.start());
            case CUT_OFF -> cutOff(oldest);
            case CLOSE_ALL_AND_RESTART -> closeAllAndRestart();
        }
    }

    private void overlap() throws InterruptedException {
        platform.start();
        platform.awaitReady();
        platform.terminate(platform.oldest(), AMPLE_TIME);
    }

    private void replaceAfterClose(Duration timeout) throws InterruptedException {
        platform.terminate(platform.oldest(), timeout);
        platform.awaitTerminated();
        platform.start();
    }

    private void scaleDownAndUp() throws InterruptedException {
        int size = platform.instances().size();
        // An instance that is cut off may not know that it was removed. To keep only that one would discard all
        // members' disks.
        List<NodeId> removed = cluster.registry().newestState().orElseThrow().removed();
        SimulatedHost kept = platform.instances().stream()
                .filter(host -> !removed.contains(host.id()))
                .findFirst()
                .orElseThrow();
        platform.instances().stream()
                .filter(host -> host != kept)
                .forEach(host -> platform.terminate(host, AMPLE_TIME));
        platform.awaitTerminated();
        overlap();
        platform.awaitTerminated();
        for (int i = 1; i < size; i++) {
            platform.start();
        }
    }

    private void killAndReplace(SimulatedHost host) throws InterruptedException {
        world.sleep(moment());
        platform.kill(host);
        world.sleep(moment());
        platform.start();
    }

    private void cutOff(SimulatedHost host) throws InterruptedException {
        endFaults(); // Their end would restore the links.
        List<SimulatedHost> others =
                cluster.registry().all().stream().filter(other -> other != host).toList();
        cluster.network().cut(List.of(host), others);
        cluster.network().cut(others, List.of(host));
        long cutAt = world.now();
        world.await(
                host + " is removed",
                () -> cluster.registry().newestState().orElseThrow().removed().contains(host.id()));
        if (world.now() - cutAt < Duration.ofSeconds(55).toNanos()) {
            world.fail(Checker.LIVING_MEMBER_REMOVED, host + " was removed in less than a minute");
        }
        cluster.network().restore(List.of(host), others);
        cluster.network().restore(others, List.of(host));
        world.await(host + " has stopped itself", () -> !host.isRunning());
    }

    private void closeAllAndRestart() throws InterruptedException {
        List<SimulatedHost> all = platform.instances();
        all.forEach(host -> platform.suspend(host, AMPLE_TIME));
        if (!world.holdsWithin(AMPLE_TIME.dividedBy(5), () -> !platform.isTerminating())) {
            world.fail(Checker.LATE_OUTCOME, "nodes that all close at once wait for each other");
        }
        all.forEach(platform::restart);
    }

    /** Returns a time within which a join or a leave is usually still in progress. */
    private Duration moment() {
        return Duration.ofMillis(random.below(random.chance(0.5) ? 300 : 2_500));
    }
}
