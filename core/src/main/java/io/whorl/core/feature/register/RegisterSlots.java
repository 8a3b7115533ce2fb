package io.whorl.core.feature.register;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.Slot;
import io.whorl.core.ring.state.ClusterState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The slots of a partition in one epoch, as registers count them. Every decision needs a majority of the slots.
 *
 * <p>A moving slot counts when both of its owners have responded. A slot whose owner is excluded or lost does not count
 * until it is rebuilt, but it is still part of the total from which the majority is computed. A slot that is being
 * added is not part of that total yet. A slot that is being removed is part of it until the move ends.
 */
public final class RegisterSlots {
    private final long slotsEpoch;
    private final List<RegisterSlot> slots;
    private final boolean shrinking;

    // Every request needs these, so they are computed once.
    private final Set<NodeId> replicaNodes;
    private final List<NodeId> completeNodes;
    private final Set<NodeId> incomingNodes;

    /**
     * @param slotsEpoch the epoch in which the slots last changed
     * @param slots the slots in order of preference
     */
    public RegisterSlots(long slotsEpoch, List<RegisterSlot> slots) {
        this(slotsEpoch, slots, false);
    }

    /** @param shrinking whether a member is giving up its slot without a successor */
    private RegisterSlots(long slotsEpoch, List<RegisterSlot> slots, boolean shrinking) {
        this.slotsEpoch = slotsEpoch;
        this.slots = List.copyOf(slots);
        this.shrinking = shrinking;
        Set<NodeId> owners = new LinkedHashSet<>();
        slots.forEach(slot -> owners.addAll(slot.owners));
        this.replicaNodes = Collections.unmodifiableSet(owners);
        this.completeNodes = slots.stream()
                .filter(slot -> slot.status == SlotStatus.COMPLETE)
                .map(slot -> slot.owners.get(0))
                .distinct()
                .toList();
        Set<NodeId> incoming = new LinkedHashSet<>(owners);
        completeNodes.forEach(incoming::remove);
        this.incomingNodes = Collections.unmodifiableSet(incoming);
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
        Optional<MovePhase> phase = state.layout()
                .move(partition)
                .filter(move -> state.isAffected(bucket, move))
                .map(Move::phase);
        if (phase.equals(Optional.of(MovePhase.REMOVING_LOST))) {
            slots.add(new RegisterSlot(SlotStatus.ABANDONED, List.of()));
        }
        return new RegisterSlots(
                state.layout().slotChangeEpoch(partition), slots, phase.equals(Optional.of(MovePhase.REMOVING)));
    }

    /** Returns the epoch in which the slots last changed. */
    public long slotsEpoch() {
        return slotsEpoch;
    }

    /** Returns the slots in order of preference. */
    public List<RegisterSlot> slots() {
        return slots;
    }

    /** Returns true if all owners of a majority of the slots match the predicate. */
    public boolean isMajority(Predicate<NodeId> matches) {
        int total = 0;
        int matching = 0;
        for (int i = 0; i < slots.size(); i++) {
            RegisterSlot slot = slots.get(i);
            total += slot.status == SlotStatus.ADDING ? 0 : 1;
            matching += slot.status == SlotStatus.COMPLETE && allMatch(slot.owners, matches) ? 1 : 0;
        }
        return 2 * matching > total;
    }

    private static boolean allMatch(List<NodeId> owners, Predicate<NodeId> matches) {
        for (int i = 0; i < owners.size(); i++) {
            if (!matches.test(owners.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if a member is giving up its slot without a successor, because it leaves or N is being lowered. */
    public boolean isShrinking() {
        return shrinking;
    }

    /** Returns true if the slot of a lost member is being removed. */
    public boolean abandonsSlot() {
        return slots.stream().anyMatch(slot -> slot.status == SlotStatus.ABANDONED);
    }

    /**
     * Returns true if a slot is being removed while more than half of the slots are lost. The lost slots may have
     * acknowledged changes on their own, and the remaining ones are about to become a majority without those changes.
     */
    public boolean abandonsMajority() {
        return abandonsSlot() && 2 * completeNodes.size() < slots.size();
    }

    /** Returns all nodes that must store every record. */
    public Set<NodeId> replicaNodes() {
        return replicaNodes;
    }

    /** Returns the nodes with a complete replica, in order of preference. Only these can be the writer. */
    public List<NodeId> completeNodes() {
        return completeNodes;
    }

    /** Returns the nodes that have to receive every register before the slots can change again. */
    public Set<NodeId> incomingNodes() {
        return incomingNodes;
    }

    /**
     * Returns true if every slot has a complete replica, so that no node that may have a record is missing from the
     * slots.
     */
    public boolean areAllComplete() {
        return slots.stream().allMatch(slot -> slot.status == SlotStatus.COMPLETE);
    }

    @Override
    public String toString() {
        return "RegisterSlots[" + slotsEpoch + ", " + slots + "]";
    }
}
