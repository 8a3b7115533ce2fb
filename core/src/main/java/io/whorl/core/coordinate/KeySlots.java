package io.whorl.core.coordinate;

import io.whorl.core.quorum.SlotCover;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.state.ClusterState;
import java.util.List;
import java.util.Optional;

/**
 * The slots of one bucket and partition in one epoch, in the form that requests need.
 *
 * @param bucket the bucket's definition in the cluster state; empty if the state has no bucket with that number
 * @param slots the slots according to that definition, or according to the request's definition if the state has none
 * @param fallbacks the fallback nodes in order of preference; immutable
 * @param cover the slots in the form that the tally of a write needs
 */
public record KeySlots(Optional<BucketDefinition> bucket, ReplicaSlots slots, List<NodeId> fallbacks, SlotCover cover) {

    static KeySlots of(ClusterState state, ReplicaId id, BucketDefinition assumed) {
        Optional<BucketDefinition> known = state.bucket(id.bucket());
        BucketDefinition bucket = known.orElse(assumed);
        ReplicaSlots slots = state.slots(bucket, id.partition());
        List<NodeId> fallbacks = List.copyOf(state.fallbacks(bucket, id.partition()));
        return new KeySlots(known, slots, fallbacks, new SlotCover(slots.slots()));
    }
}
