package io.whorl.core.ring.state;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Derives the slots from which the local quorums of one zone are formed: those whose owners are in the zone.
 *
 * <p>A slot that moves within the zone is a moving slot as usual. A slot that moves to another zone is being removed
 * from the one zone and added to the other. Each zone thus changes by one slot at a time, so its majorities before and
 * after the change overlap. See docs/internals/cluster.md, "Local quorums during a move".
 */
public final class ZoneSlots {
    private final ClusterState state;
    private final String zone;
    private final List<Slot> counted = new ArrayList<>();
    private final List<Slot> required = new ArrayList<>(1);

    private ZoneSlots(ClusterState state, String zone) {
        this.state = state;
        this.zone = zone;
    }

    /**
     * Returns a bucket's slots in a partition and a zone, with majorities as R and W. There are none if the zone has no
     * replica, or is {@code ""}. The writers include those of the other zones.
     */
    public static ReplicaSlots of(ClusterState state, BucketDefinition bucket, int partition, String zone) {
        List<Slot> slots = new ZoneSlots(state, zone).derive(bucket, partition);
        return ReplicaSlots.withMajorities(
                slots, new SlotView(state, bucket, partition).slots().writers());
    }

    /**
     * Returns the nodes that complete any local read quorum to one that also holds after the partition's move: the new
     * owner if it is in the zone, and otherwise none. Empty if a slot leaves the zone, and a quorum with that slot may lack a
     * majority of the remaining ones. That is so for an odd number of slots, where the others are a quorum by themselves
     * unless the zone loses its last replica.
     */
    public static Optional<List<NodeId>> witnesses(
            ClusterState state, BucketDefinition bucket, int partition, String zone) {
        ZoneSlots derived = new ZoneSlots(state, zone);
        List<Slot> slots = derived.derive(bucket, partition);
        boolean losesSlot =
                derived.required.stream().anyMatch(slot -> slot.reader().isPresent());
        if (losesSlot && slots.size() % 2 == 1) {
            return Optional.empty();
        }
        return Optional.of(slots.stream()
                .flatMap(slot ->
                        slot.writers().stream().filter(writer -> !slot.reader().equals(Optional.of(writer))))
                .toList());
    }

    /**
     * Returns true if local writes may have been acknowledged in the node's zone. Moves and recoveries must then keep
     * those writes visible to the zone's majorities.
     */
    public static boolean mayHaveLocalWrites(ClusterState state, NodeId node) {
        return state.level() >= ClusterLevel.LOCAL_WRITES && !state.zoneOf(node).isEmpty();
    }

    private List<Slot> derive(BucketDefinition bucket, int partition) {
        Optional<Move> move =
                state.layout().move(partition).filter(new SlotView(state, bucket, partition)::isAffectedBy);
        List<NodeId> list = state.ring().preferenceList(partition);
        List<NodeId> owners = list.subList(0, Math.min(state.layout().slotCount(bucket, partition), list.size()));
        for (int rank = 0; rank < owners.size(); rank++) {
            NodeId owner = owners.get(rank);
            if (!isInZone(owner)) {
                continue;
            }
            if (move.isPresent() && move.get().rank() == rank) {
                addMovingSlot(move.get(), owner);
            } else {
                boolean isLost = state.has(owner, Member.MembershipStatus.REMOVED);
                counted.add(isLost ? Slot.excluded(List.of()) : Slot.stable(owner));
            }
        }
        if (counted.isEmpty()) {
            // The zone's only replica is its quorum until the slot has left the zone.
            return required.stream()
                    .map(leaving -> Slot.stable(leaving.reader().orElseThrow()))
                    .toList();
        }
        move.filter(entry -> entry.outgoing().filter(this::isInZone).isEmpty())
                .flatMap(Move::incoming)
                .filter(this::isInZone)
                .ifPresent(incoming -> required.add(Slot.added(incoming)));
        counted.addAll(required);
        return counted;
    }

    private void addMovingSlot(Move move, NodeId owner) {
        Optional<NodeId> successor = move.incoming().filter(this::isInZone);
        if (move.phase() == MovePhase.EXCLUDED || move.phase() == MovePhase.REMOVING_LOST) {
            counted.add(Slot.excluded(successor.stream().toList()));
        } else if (move.phase() == MovePhase.ADDING) {
            counted.add(Slot.stable(owner));
        } else if (successor.isPresent()) {
            counted.add(Slot.moving(owner, successor.get()));
        } else {
            required.add(Slot.removed(owner));
        }
    }

    private boolean isInZone(NodeId node) {
        return !zone.isEmpty() && state.zoneOf(node).equals(zone);
    }
}
