package io.whorl.testkit.simulation.product;

import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Crashes, pauses and cuts off the machines of a cluster's clients, as far as those fault classes are enabled. */
final class MachineFaults {
    private static final long MEAN_INTERVAL_NANOS = 25 * Kernel.SECOND;
    private static final long MAX_SHORT_OUTAGE_NANOS = 3 * Kernel.SECOND;
    private static final long MAX_LONG_OUTAGE_NANOS = 30 * Kernel.SECOND;
    private static final long MAX_CLOCK_OFFSET_MILLIS = 10 * 60_000;

    private final Kernel kernel;
    private final SimulatedCluster cluster;
    private final Set<FaultClass> enabled;
    private final SplitMixRandom random;
    private final List<Machine> machines = new ArrayList<>();
    private boolean active;

    MachineFaults(Kernel kernel, SimulatedCluster cluster, Set<FaultClass> enabled, SplitMixRandom random) {
        this.kernel = kernel;
        this.cluster = cluster;
        this.enabled = enabled;
        this.random = random;
    }

    void add(Machine machine) {
        machines.add(machine);
        if (enabled.contains(FaultClass.CLOCK)) {
            machine.host().clock().jump(random.between(-MAX_CLOCK_OFFSET_MILLIS, MAX_CLOCK_OFFSET_MILLIS));
        }
        if (active) {
            scheduleFaults(machine);
        }
    }

    void begin() {
        active = true;
        machines.forEach(this::scheduleFaults);
    }

    private void scheduleFaults(Machine machine) {
        repeat(FaultClass.CRASH, () -> crash(machine));
        repeat(FaultClass.PAUSE, () -> pause(machine));
        repeat(FaultClass.SPLIT, () -> cutOff(machine));
        repeat(FaultClass.HALF_OPEN, () -> dropResponses(machine));
    }

    private void repeat(FaultClass fault, Runnable inject) {
        if (enabled.contains(fault)) {
            kernel.after(random.exponential(MEAN_INTERVAL_NANOS), () -> {
                if (active) {
                    inject.run();
                    repeat(fault, inject);
                }
            });
        }
    }

    private long outageNanos() {
        return random.between(Kernel.MILLI, random.chance(0.25) ? MAX_LONG_OUTAGE_NANOS : MAX_SHORT_OUTAGE_NANOS);
    }

    private void crash(Machine machine) {
        machine.crash(random.chance(0.5));
        kernel.after(outageNanos(), machine::startIfDown);
    }

    private void pause(Machine machine) {
        machine.pause(Duration.ofNanos(outageNanos()));
        cluster.network().onPaused(machine.host(), cluster.hosts());
    }

    /** Cuts the machine off from all nodes, or from some. */
    private void cutOff(Machine machine) {
        boolean fromAll = random.chance(0.5);
        List<SimulatedHost> client = List.of(machine.host());
        List<SimulatedHost> nodes = cluster.hosts().stream()
                .filter(host -> fromAll || random.chance(0.5))
                .toList();
        cluster.network().cut(client, nodes);
        cluster.network().cut(nodes, client);
        kernel.after(outageNanos(), () -> {
            if (active) {
                cluster.network().restore(client, nodes);
                cluster.network().restore(nodes, client);
            }
        });
    }

    private void dropResponses(Machine machine) {
        cluster.network().halfOpen(random.pick(cluster.hosts()), machine.host(), kernel.now() + outageNanos());
    }

    /** Ends the pauses and restarts the machines that are down. The cluster heals the network. */
    void heal() {
        active = false;
        for (Machine machine : machines) {
            machine.host().resume();
            machine.startIfDown();
        }
    }
}
