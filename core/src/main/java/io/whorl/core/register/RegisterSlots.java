package io.whorl.core.register;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.Slot;
import io.whorl.core.state.ClusterState;
import io.whorl.core.state.NewLineage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The slots of a partition in one epoch, as registers count them. Every decision needs a majority of the slots.
 *
 * <p>A moving slot counts when both of its owners have responded. A slot whose owner is excluded or lost does not count
 * until it is rebuilt, but it is still part of the total from which the majority is computed. A slot that is being
 * added is not part of that total yet. A slot that is being removed is part of it until the move ends.
 *
 * @param slotsEpoch the epoch in which the slots last changed
 * @param slots the slots in order of preference
 */
public record RegisterSlots(long slotsEpoch, List<RegisterSlot> slots) {
    public RegisterSlots {
        slots = List.copyOf(slots);
    }

    /** How a slot counts toward a majority. */
    public enum SlotStatus {
        /** The slot counts when all of its owners have responded. */
        COMPLETE,
        /** The slot is part of the total, but does not count until its new owner has every register. */
        REBUILDING,
        /** The slot is being added, and is not part of the total yet. */
        ADDING,
        /** The slot's owner is lost, and no node takes it over. The slot is part of the total until it is removed. */
        ABANDONED
    }

    /**
     * One slot.
     *
     * @param status how the slot counts toward a majority
     * @param owners the nodes that must store every record. If the status is {@link SlotStatus#COMPLETE}, the first one
     *     has a complete replica
     */
    public record RegisterSlot(SlotStatus status, List<NodeId> owners) {
        public RegisterSlot {
            owners = List.copyOf(owners);
        }
    }

    /** Returns the slots of a bucket's partition in the given cluster state. */
    public static RegisterSlots of(ClusterState state, BucketDefinition bucket, int partition) {
        List<RegisterSlot> slots = new ArrayList<>();
        for (Slot slot : state.slots(bucket, partition).slots()) {
            SlotStatus status = slot.reader().isPresent()
                    ? SlotStatus.COMPLETE
                    : slot.required() ? SlotStatus.ADDING : SlotStatus.REBUILDING;
            slots.add(new RegisterSlot(status, slot.writers()));
        }
        // A bucket's number is the epoch of its creation. A bucket that is newer than the loss has lost nothing.
        SlotStatus lost =
                NewLineage.isSinceRecovery(bucket.number(), state) ? SlotStatus.REBUILDING : SlotStatus.ABANDONED;
        state.layout()
                .move(partition)
                .filter(move -> move.phase() == MovePhase.REMOVING_LOST)
                .filter(move -> state.affectedBuckets(move).contains(bucket))
                .ifPresent(move -> slots.add(new RegisterSlot(lost, List.of())));
        return new RegisterSlots(state.layout().slotChangeEpoch(partition), slots);
    }

    /** Returns true if all owners of a majority of the slots match the predicate. */
    public boolean isMajority(Predicate<NodeId> matches) {
        int total = 0;
        int matching = 0;
        for (RegisterSlot slot : slots) {
            total += slot.status == SlotStatus.ADDING ? 0 : 1;
            matching +=
                    slot.status == SlotStatus.COMPLETE && slot.owners.stream().allMatch(matches) ? 1 : 0;
        }
        return 2 * matching > total;
    }

    /**
     * Returns true if a slot is being removed while more than half of the slots are lost. The lost slots may have
     * acknowledged changes on their own, and the remaining ones are about to become a majority without those changes.
     */
    boolean abandonsMajority() {
        return slots.stream().anyMatch(slot -> slot.status == SlotStatus.ABANDONED)
                && 2 * completeNodes().size() < slots.size();
    }

    /** Returns all nodes that must store every record. */
    public Set<NodeId> replicaNodes() {
        Set<NodeId> all = new LinkedHashSet<>();
        slots.forEach(slot -> all.addAll(slot.owners));
        return all;
    }

    /** Returns the nodes with a complete replica, in order of preference. Only these can be the writer. */
    public List<NodeId> completeNodes() {
        return slots.stream()
                .filter(slot -> slot.status == SlotStatus.COMPLETE)
                .map(slot -> slot.owners.get(0))
                .distinct()
                .toList();
    }

    /** Returns the nodes that have to receive every register before the slots can change again. */
    public Set<NodeId> incomingNodes() {
        Set<NodeId> all = replicaNodes();
        completeNodes().forEach(all::remove);
        return all;
    }

    /**
     * Returns true if every slot has a complete replica, so that no node that may have a record is missing from the
     * slots.
     */
    public boolean areAllComplete() {
        return slots.stream().allMatch(slot -> slot.status == SlotStatus.COMPLETE);
    }
}
