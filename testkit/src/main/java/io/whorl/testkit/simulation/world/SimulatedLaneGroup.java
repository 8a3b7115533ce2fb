package io.whorl.testkit.simulation.world;

import io.whorl.core.node.runtime.Ports;
import io.whorl.core.spi.Lane;
import io.whorl.internal.lane.LaneGroup;
import java.util.List;

/** The simulated lanes of a node or client. */
public final class SimulatedLaneGroup implements LaneGroup {
    private final SimulatedLane cluster;
    private final List<Lane> data;

    SimulatedLaneGroup(SimulatedLane cluster, List<Lane> data) {
        this.cluster = cluster;
        this.data = data;
    }

    /** Returns the lanes of ports that a {@link SimulatedHost} has created. */
    public static LaneGroup of(Ports ports) {
        return new SimulatedLaneGroup((SimulatedLane) ports.cluster(), ports.lanes());
    }

    @Override
    public Lane cluster() {
        return cluster;
    }

    @Override
    public List<Lane> data() {
        return data;
    }

    @Override
    public List<Integer> queuedTasks() {
        return data.stream().map(lane -> ((SimulatedLane) lane).queuedTasks()).toList();
    }

    @Override
    public void close() {
        cluster.stop();
        data.forEach(lane -> ((SimulatedLane) lane).stop());
    }
}
