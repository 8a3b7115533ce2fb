package io.whorl.testkit.simulation.product;

import io.whorl.api.Durability;
import io.whorl.api.Quorums;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.WriteBatch;
import io.whorl.testkit.simulation.world.HostObserver;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Keeps power losses from undoing every copy of an acknowledged write, which a bucket with {@code ASYNC} durability
 * permits. Callers could not tell such a loss from a bug.
 */
final class PowerLossLimit implements HostObserver {
    /** After this time, the other copies of an undone write are synced even on a slow disk. */
    private static final long MIN_INTERVAL_NANOS = 45 * Kernel.SECOND;

    private final Kernel kernel;
    private final HostRegistry hosts;
    private final boolean permitsDataLoss;
    /** The results of {@link #survivesOneLoss}, which is too slow to call for every batch. */
    private final Map<ClusterState, Boolean> survivingStates = new IdentityHashMap<>();

    private long nextLossAt;

    PowerLossLimit(Kernel kernel, HostRegistry hosts, boolean permitsDataLoss) {
        this.kernel = kernel;
        this.hosts = hosts;
        this.permitsDataLoss = permitsDataLoss;
    }

    @Override
    public long lastBatchToSpare(SimulatedHost host) {
        boolean hasOtherCopies = kernel.now() >= nextLossAt
                && hosts.newestState().filter(PowerLossLimit::survivesOneLoss).isPresent();
        return permitsDataLoss || hasOtherCopies ? 0 : Long.MAX_VALUE;
    }

    /**
     * Returns true if every acknowledged write is synced or on two disks. Looks at each partition's slots, because a
     * leaving member may have given up some of its slots already.
     */
    private static boolean survivesOneLoss(ClusterState state) {
        for (BucketDefinition bucket : state.buckets()) {
            for (int partition = 0; partition < state.ring().partitions(); partition++) {
                if (bucket.options().durability() == Durability.ASYNC
                        && mayAcknowledgeOneCopy(bucket, state.slots(bucket, partition))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** One of two replica nodes acknowledges a sloppy write alone, if it can reach no other node. */
    private static boolean mayAcknowledgeOneCopy(BucketDefinition bucket, ReplicaSlots slots) {
        return slots.writeQuorum() < 2 || bucket.options().quorums() == Quorums.SLOPPY && slots.readSlotCount() == 2;
    }

    @Override
    public void dataLost(SimulatedHost host, boolean synced) {
        nextLossAt = kernel.now() + MIN_INTERVAL_NANOS;
    }

    @Override
    public void nodeStarted(SimulatedHost host, NodeId id) {
        hosts.register(id, host);
    }

    @Override
    public void epochPublished(SimulatedHost host, long epoch) {
        // Only the protocol's own runs check epochs.
    }

    @Override
    public void applying(SimulatedHost host, WriteBatch batch) {
        // A host acknowledges by the state that it knows, and its only copy may stay unsynced beyond that state.
        ClusterState known = host.isRunning() ? host.node().state().orElse(null) : null;
        if (known != null && !survivingStates.computeIfAbsent(known, PowerLossLimit::survivesOneLoss)) {
            nextLossAt = kernel.now() + MIN_INTERVAL_NANOS;
        }
    }
}
