package io.whorl.scenarios;

import io.whorl.WhorlClient;
import io.whorl.api.StartFailedException;
import io.whorl.api.WhorlException;
import io.whorl.backup.BackupException;
import io.whorl.backup.Mirror;
import io.whorl.backup.MirrorStatus;
import io.whorl.backup.MirrorStatus.MirrorState;
import io.whorl.backup.RunningMirror;
import io.whorl.testkit.simulation.product.Machine;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Machines that each run a mirror of all buckets, as under a supervisor. The faults of both clusters kill, pause and cut
 * them off. Each process keeps waiting until the spare is current, and so confirms the shop's orders.
 */
final class MirrorMachines {
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(10);

    private final World world;
    private final SimulatedCluster source;
    private final SimulatedCluster spare;
    private final ConfirmedOrdersCheck confirmedOrders;
    private final List<Machine> machines = new ArrayList<>();
    private final Map<Machine, RunningMirror> mirrors = new LinkedHashMap<>();

    /** These run no mirror again, although the end of an earlier fault may still restart them. */
    private final List<Machine> killed = new ArrayList<>();

    /** When the latest successful wait began. */
    private long currentAsOf = -1;

    MirrorMachines(World world, SimulatedCluster source, SimulatedCluster spare, ConfirmedOrdersCheck confirmedOrders) {
        this.world = world;
        this.source = source;
        this.spare = spare;
        this.confirmedOrders = confirmedOrders;
    }

    void add() {
        Machine machine = world.newMachine();
        machines.add(machine);
        source.exposeToFaults(machine);
        spare.exposeToFaults(machine);
        machine.runOnEveryStart("mirror-" + machines.size(), () -> run(machine));
    }

    private void run(Machine machine) throws InterruptedException {
        if (killed.contains(machine)) {
            return;
        }
        mirrors.remove(machine);
        RunningMirror mirror = start(machine);
        mirrors.put(machine, mirror);
        while (true) {
            long began = world.now();
            try {
                confirmedOrders.confirmBy(() -> mirror.awaitCurrent(AWAIT_TIMEOUT));
                currentAsOf = Math.max(currentAsOf, began);
            } catch (BackupException | WhorlException e) {
                // The scenario reads the reason from the status when it needs it.
            }
            machine.platform().sleep(PAUSE.toNanos());
        }
    }

    private RunningMirror start(Machine machine) throws InterruptedException {
        WhorlClient to = connect(machine, spare);
        while (true) {
            WhorlClient from = connect(machine, source);
            try {
                return Mirror.of(from).to(to);
            } catch (WhorlException e) {
                // The client may be bound to a source that is gone.
                from.close();
                machine.platform().sleep(PAUSE.toNanos());
            }
        }
    }

    /** Connects a client, however long the cluster is unreachable. */
    static WhorlClient connect(Machine machine, SimulatedCluster cluster) {
        while (true) {
            try {
                return machine.connect(cluster);
            } catch (StartFailedException e) {
                // The start timeout has passed, so the next attempt needs no pause.
            }
        }
    }

    /** Returns true if a mirror has confirmed everything that was acknowledged before this time. */
    boolean isCurrentAsOf(long time) {
        return currentAsOf >= time;
    }

    /** Returns true if one mirror can have taken over during a write of another, which then discards the position. */
    boolean hadRivals() {
        return machines.size() > 1;
    }

    /** Returns the number of keys that the current mirrors have written. */
    long written() {
        return mirrors.values().stream()
                .flatMap(mirror -> mirror.status().values().stream())
                .mapToLong(MirrorStatus::written)
                .sum();
    }

    /** Kills the mirrors' processes, and starts new ones. */
    void restartAll() {
        for (Machine machine : machines) {
            machine.crash(true);
            machine.startIfDown();
        }
    }

    /** Returns true if some bucket is blocked. */
    boolean isBlocked() {
        return problems().findAny().isPresent();
    }

    /** Returns why buckets are blocked. */
    Stream<String> problems() {
        return mirrors.values().stream()
                .flatMap(mirror -> mirror.status().values().stream())
                .filter(status -> status.state() == MirrorState.BLOCKED)
                .map(status -> status.problem().orElseThrow());
    }

    /** Kills all processes but those of the first machine. Two mirrors may each write one bucket, so neither is current. */
    void killAllButOne() {
        machines.stream().skip(1).forEach(this::kill);
    }

    void killAll() {
        machines.forEach(this::kill);
    }

    private void kill(Machine machine) {
        killed.add(machine);
        machine.crash(false);
        mirrors.remove(machine);
    }

    @Override
    public String toString() {
        return mirrors.values().stream().map(RunningMirror::status).toList().toString();
    }
}
