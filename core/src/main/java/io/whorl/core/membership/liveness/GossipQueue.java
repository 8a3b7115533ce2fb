package io.whorl.core.membership.liveness;

import io.whorl.core.message.LivenessMessage.LivenessUpdate;
import io.whorl.core.message.LivenessMessage.PeerStatus;
import io.whorl.core.ring.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The updates that wait to be piggybacked on messages. Each is sent a bounded number of times, and those sent least
 * often have priority (SWIM, section 4.1).
 */
final class GossipQueue {
    private final List<QueuedUpdate> items = new ArrayList<>();

    private static final class QueuedUpdate {
        private final LivenessUpdate update;
        private int transmissions;

        QueuedUpdate(LivenessUpdate update) {
            this.update = update;
        }
    }

    /**
     * Adds an update. It replaces all earlier updates about the member, except that the same suspicion from different
     * accusers is kept.
     */
    void add(LivenessUpdate update) {
        items.removeIf(item -> item.update.member().equals(update.member())
                && (update.status() != PeerStatus.SUSPECT
                        || item.update.status() != PeerStatus.SUSPECT
                        || item.update.incarnation() != update.incarnation()
                        || item.update.processIncarnation() != update.processIncarnation()
                        || item.update.reporter().equals(update.reporter())));
        items.add(new QueuedUpdate(update));
    }

    /** Removes all updates about a member. */
    void remove(NodeId member) {
        items.removeIf(item -> item.update.member().equals(member));
    }

    /**
     * Returns the updates for one message, and counts them as sent.
     *
     * @param maxUpdates the maximum number of updates to return
     * @param maxTransmissions the number of transmissions after which an update is removed
     * @param skippedMember the member whose updates are skipped
     */
    List<LivenessUpdate> take(int maxUpdates, int maxTransmissions, NodeId skippedMember) {
        if (items.isEmpty()) {
            return List.of();
        }
        items.sort(Comparator.comparingInt(item -> item.transmissions));
        List<LivenessUpdate> selected = new ArrayList<>();
        for (QueuedUpdate item : items) {
            if (selected.size() < maxUpdates && !item.update.member().equals(skippedMember)) {
                selected.add(item.update);
                item.transmissions++;
            }
        }
        items.removeIf(item -> item.transmissions >= maxTransmissions);
        return selected;
    }

    int size() {
        return items.size();
    }
}
