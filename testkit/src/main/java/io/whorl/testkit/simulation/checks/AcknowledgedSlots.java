package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.Slot;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Counts the slots that have acknowledged a write, for one epoch at a time. */
final class AcknowledgedSlots {
    private final HostRegistry hostRegistry;
    private final ClientRequest request;
    private final WriteEvent event;
    private final int partition;
    private final List<ReplicaSlots> checkedSlots = new ArrayList<>();

    AcknowledgedSlots(HostRegistry hostRegistry, ClientRequest request, WriteEvent event, int partition) {
        this.hostRegistry = hostRegistry;
        this.request = request;
        this.event = event;
        this.partition = partition;
    }

    /** Returns true if enough of the given state's slots hold the write. */
    boolean reachesQuorum(ClusterState state) {
        Optional<BucketDefinition> bucket = state.bucket(request.bucket.number());
        if (bucket.isEmpty()) {
            return false;
        }
        ReplicaSlots slots = state.slots(bucket.get(), partition);
        checkedSlots.add(slots);
        int counted = 0;
        for (Slot slot : slots.slots()) {
            boolean held = slot.writers().stream().allMatch(this::isHeldBy);
            if (slot.required() && !held) {
                return false;
            }
            counted += slot.counts() && held ? 1 : 0;
        }
        int needed = request.quorum == 0 ? slots.writeQuorum() : slots.cappedWrite(request.quorum);
        return counted >= needed;
    }

    private boolean isHeldBy(NodeId node) {
        SimulatedHost host = hostRegistry.hostOf(node);
        return host != null && event.held.get(host.index());
    }

    @Override
    public String toString() {
        return checkedSlots.toString();
    }
}
