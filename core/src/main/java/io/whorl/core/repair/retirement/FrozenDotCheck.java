package io.whorl.core.repair.retirement;

import io.whorl.core.message.Message;
import io.whorl.core.message.NamedDots;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.store.RetirementRules;
import io.whorl.core.version.DotSet;
import java.util.Optional;

/**
 * Finds the dots in a message that belong to actors which were frozen or retired after the sender's last report. The
 * sender, or the node that it has these dots from, may have lost them since. A replica that has not seen such a dot
 * must not accept it, because it would then be the only replica that has it.
 */
public final class FrozenDotCheck {
    private FrozenDotCheck() {}

    /**
     * Returns the doubtful dots of a message, which is usually the empty set.
     *
     * @param asOf the newest freeze for which the sender had reported when it sent the message
     */
    public static DotSet doubtful(Message message, RetirementState retirements, long asOf) {
        if (asOf >= retirements.latestNumber()) {
            return DotSet.empty();
        }
        NamedDots named = message.namedDots();
        // Only retired actors matter for records that are merely read: read repair is suspended during a freeze.
        RetirementState relevant =
                named.stored() ? retirements : new RetirementState(retirements.retired(), Optional.empty());
        return RetirementRules.frozenDots(named.dots(), relevant, asOf);
    }
}
