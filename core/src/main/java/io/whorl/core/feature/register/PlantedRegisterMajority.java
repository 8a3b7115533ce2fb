package io.whorl.core.feature.register;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.ring.NodeId;
import java.util.function.Predicate;

/**
 * The planted bug {@link PlantedBug#MOVING_REGISTERS_COUNTED_BY_ONE}: a moving slot counts as soon as either of its
 * owners has responded.
 */
final class PlantedRegisterMajority {
    private PlantedRegisterMajority() {}

    static boolean isMajorityByAnyOwner(RegisterSlots slots, Predicate<NodeId> hasResponded) {
        return slots.isMajority(node -> slots.slots().stream()
                .filter(slot -> slot.owners().contains(node))
                .anyMatch(slot -> slot.owners().stream().anyMatch(hasResponded)));
    }
}
