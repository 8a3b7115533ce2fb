package io.whorl.internal.changes;

import io.whorl.internal.changes.GroupState.GroupSeat;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds the consumers of a group whose heartbeats have stopped. It uses only this process's clock. Not thread-safe. */
final class SilenceDetector {
    private final long timeoutNanos;
    private Map<Long, SeenHeartbeat> seen = new HashMap<>();

    private record SeenHeartbeat(long heartbeat, long since) {}

    SilenceDetector(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Records a state of the group, and returns the consumers whose heartbeat was first seen a timeout ago.
     *
     * @param now a time after the state was received
     */
    Set<Long> observe(GroupState group, long now) {
        Map<Long, SeenHeartbeat> next = new HashMap<>();
        Set<Long> silent = new HashSet<>();
        for (GroupSeat seat : group.seats()) {
            SeenHeartbeat before = seen.get(seat.consumer());
            boolean isUnchanged = before != null && before.heartbeat() == seat.heartbeat();
            next.put(seat.consumer(), isUnchanged ? before : new SeenHeartbeat(seat.heartbeat(), now));
            if (isUnchanged && now - before.since() >= timeoutNanos) {
                silent.add(seat.consumer());
            }
        }
        seen = next;
        return silent;
    }
}
