package io.whorl.core.coordinate.read;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import java.util.Comparator;
import java.util.List;

/** The planted bug {@link PlantedBug#LOCAL_READ_IGNORES_MOVE}: a read asks the new owners of slots that are still moving. */
final class PlantedReaders {

    private PlantedReaders() {}

    static List<NodeId> ownersAfterMove(ReplicaSlots slots) {
        return slots.slots().stream()
                .filter(slot -> !slot.writers().isEmpty())
                .map(slot -> slot.writers().get(slot.writers().size() - 1))
                .sorted(Comparator.comparing(slots::isReader))
                .toList();
    }
}
