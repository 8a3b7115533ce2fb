package io.whorl.core.ring.state;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import java.util.stream.IntStream;

/**
 * Tracks whether one member has been in every majority of every register, and can therefore continue alone.
 *
 * <p>Both owners of two slots store every change, but that does not suffice. A slot that is being added is not part of the
 * majority, so its owner can miss a change just before the move ends. Likewise, one of two owners may have missed a change while
 * there were three. A member qualifies only if it has owned one of at most two slots since it was the only owner, or since the
 * bucket was created. The cluster state has no such history, so a member that restarts or skips an epoch loses the knowledge.
 *
 * @param epoch the last epoch in which the member is known to have qualified; negative if there is none
 */
public record RegisterWitness(long epoch) {
    /** The knowledge of a node that has just started. */
    public static final RegisterWitness NONE = new RegisterWitness(-1);

    /** Returns the knowledge of a member that has adopted a newer state. */
    public RegisterWitness after(ClusterState state, NodeId self) {
        int maxSlots = state.epoch() - epoch <= 1 ? 2 : 1;
        for (BucketDefinition bucket : state.buckets()) {
            if (bucket.options().linearizable() && !ownsEveryPartition(state, bucket, self, maxSlots)) {
                return NONE;
            }
        }
        return new RegisterWitness(state.epoch());
    }

    /** Returns true if the member has every acknowledged change of every register. */
    public boolean wasInEveryMajority() {
        return epoch >= 0;
    }

    private static boolean ownsEveryPartition(ClusterState state, BucketDefinition bucket, NodeId self, int maxSlots) {
        return IntStream.range(0, state.ring().partitions())
                .mapToObj(partition -> state.slots(bucket, partition))
                .allMatch(slots -> slots.isReader(self) && slots.readSlotCount() <= maxSlots);
    }
}
