package io.whorl.internal.changes;

import io.whorl.core.feature.register.LeaseObserver;
import io.whorl.internal.changes.GroupState.GroupSeat;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds the consumers of a group whose heartbeats have stopped. As with a lock, the replicas report for how long the register
 * has been unchanged. Each write resets that age, so it records the silence up to then. A consumer's death is thus noticed even
 * if no other one lives for a whole timeout. No two clocks are compared. Not thread-safe.
 */
final class SilenceDetector {
    private final long timeoutNanos;
    private Map<Long, LeaseObserver> seen = new HashMap<>();

    SilenceDetector(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Records a state of the group, and returns the consumers whose heartbeat has been unchanged for the timeout.
     *
     * @param ageNanos the least time since the state was written
     * @param now a time after the state was received
     */
    Set<Long> observe(GroupState group, long ageNanos, long now) {
        Map<Long, LeaseObserver> next = new HashMap<>();
        Set<Long> silent = new HashSet<>();
        for (GroupSeat seat : group.seats()) {
            LeaseObserver lease = seen.getOrDefault(seat.consumer(), new LeaseObserver());
            lease.observe(seat.heartbeat(), TimeUnit.MILLISECONDS.toNanos(seat.silentMillis()) + ageNanos, now);
            next.put(seat.consumer(), lease);
            if (lease.hasExpired(timeoutNanos, now)) {
                silent.add(seat.consumer());
            }
        }
        seen = next;
        return silent;
    }

    /** Adds the silences to a state that replaces the one that was observed last. */
    GroupState withSilences(GroupState group, long now) {
        return group.withSeats(group.seats().stream()
                .map(seat -> {
                    LeaseObserver last = seen.get(seat.consumer());
                    long nanos = last == null ? 0 : Math.min(timeoutNanos, last.ageNanos(now));
                    return seat.silentFor(TimeUnit.NANOSECONDS.toMillis(nanos));
                })
                .toList());
    }
}
