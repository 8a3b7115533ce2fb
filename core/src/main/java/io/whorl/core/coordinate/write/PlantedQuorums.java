package io.whorl.core.coordinate.write;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.quorum.SlotTally;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.Slot;
import java.util.List;

/** The wrong ways of counting acknowledgements that planted bugs use. */
final class PlantedQuorums {
    private PlantedQuorums() {}

    /** {@link PlantedBug#MOVING_SLOT_ACKNOWLEDGED_BY_ONE}: a moving slot is acknowledged by its old owner alone. */
    static SlotTally withoutIncomingOwners(int required, ReplicaSlots slots) {
        return SlotTally.of(
                required,
                slots.slots().stream().map(PlantedQuorums::withoutIncomingOwner).toList(),
                PlantedBugs.NONE);
    }

    private static Slot withoutIncomingOwner(Slot slot) {
        List<NodeId> oldOwner =
                slot.writers().subList(0, Math.min(1, slot.writers().size()));
        return new Slot(slot.reader(), oldOwner, slot.counts(), slot.required());
    }

    /**
     * {@link PlantedBug#OLD_ACKNOWLEDGEMENT_COUNTS}: acknowledgements from before a change of the slots count for the
     * new slots.
     */
    static void addOldAcknowledgements(SlotTally fresh, SlotTally old) {
        old.acknowledgers().forEach(node -> fresh.ask(node, node).acknowledge(node));
    }
}
