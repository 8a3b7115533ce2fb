package io.whorl.core.membership.liveness;

/**
 * The local health multiplier (Lifeguard, section IV A), where 0 means healthy. To a slow node, other members seem
 * unresponsive, so a node that shows signs of being slow lengthens its timeouts.
 */
final class LocalHealth {
    private int multiplier;

    int multiplier() {
        return multiplier;
    }

    void improve() {
        multiplier = Math.max(0, multiplier - 1);
    }

    void degrade(long amount) {
        multiplier = (int) Math.min(LivenessSettings.MAX_HEALTH_MULTIPLIER, multiplier + amount);
    }
}
