package io.whorl.testkit.simulation.world;

import io.whorl.core.spi.Transport;
import io.whorl.internal.lane.LaneGroup;
import java.util.ArrayList;
import java.util.List;

/**
 * A machine that runs an application instead of a node. It has a clock and can be paused, like any host. Its process
 * may connect one client to each network at a time.
 */
public final class SimulatedMachine {
    private final Kernel kernel;
    private final SimulatedHost host;
    private final List<SimulatedTransport> transports = new ArrayList<>();
    private SimulatedProcess process;

    /** @param index the machine's position in every network, after those of the networks' own hosts */
    public SimulatedMachine(Kernel kernel, ViolationLog violations, int index, SplitMixRandom random) {
        this.kernel = kernel;
        // The host is never put into service, so it needs neither a network nor an observer of its disk.
        this.host = new SimulatedHost(kernel, null, null, violations, index, 0, random);
    }

    public SimulatedHost host() {
        return host;
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Starts a new process. The previous one must have ended. */
    public SimulatedProcess start() {
        process = new SimulatedProcess(kernel, host);
        return process;
    }

    /** Kills the process. After a power loss, its peers take a while to notice. */
    public void crash(boolean losesPower) {
        transports.forEach(transport -> transport.die(!losesPower));
        transports.clear();
        process.end();
        host.resume();
    }

    /** Creates the transport of a client in the current process. */
    public Transport newTransport(SimulatedNetwork network, SplitMixRandom random) {
        SimulatedTransport transport = new SimulatedTransport(network, process, random);
        transports.add(transport);
        return transport;
    }

    /** Creates the lanes of a client in the current process. */
    public LaneGroup newLanes(SplitMixRandom random) {
        return new SimulatedLaneGroup(new SimulatedLane(kernel, process, host.clock(), random), List.of());
    }
}
