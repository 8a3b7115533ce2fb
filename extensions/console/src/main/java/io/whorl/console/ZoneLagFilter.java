package io.whorl.console;

import io.whorl.api.Metrics;
import io.whorl.internal.status.ZoneMetric;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Tells a backlog of a zone from the writes that are merely unconfirmed. A member learns what another zone has from the
 * summaries of anti-entropy, so under load its gauge always includes the writes of the last seconds. Thread-safe.
 *
 * <p>A lag is a backlog if it has lasted for half a minute, and exceeds the batches that the member has stored in that
 * time. Batches stand for writes, because no counter has the writes that a member receives from other coordinators.
 */
final class ZoneLagFilter {
    /** Half a minute of samples. */
    static final int WINDOW_SAMPLES = 16;

    private final Map<String, Deque<LagSample>> byMember = new HashMap<>();

    /** One member's lags by zone, and the number of batches that it has stored since its start. */
    record LagSample(Map<String, Long> lags, long storedBatches) {
        static LagSample of(Metrics metrics) {
            return new LagSample(
                    ZoneMetric.EVENTS_BEHIND.byZone(metrics.gauges()),
                    metrics.counters().getOrDefault("storage_batches", 0L));
        }

        long lag(String zone) {
            return lags.getOrDefault(zone, 0L);
        }
    }

    /** Adds a sample of each member that has responded, and forgets the other members. */
    synchronized void add(Map<String, LagSample> samples) {
        byMember.keySet().retainAll(samples.keySet());
        samples.forEach((member, sample) -> {
            Deque<LagSample> window = byMember.computeIfAbsent(member, id -> new ArrayDeque<>());
            if (!window.isEmpty() && sample.storedBatches() < window.getLast().storedBatches()) {
                window.clear(); // the member has restarted
            } else if (window.size() == WINDOW_SAMPLES) {
                window.removeFirst();
            }
            window.addLast(sample);
        });
    }

    /**
     * Returns the largest backlog that a member has for the zone; empty if no member reports on the zone.
     *
     * @param isUnreachable true if the zone is away or cut off, so that every lag is a backlog
     */
    synchronized OptionalLong backlog(String zone, boolean isUnreachable) {
        return byMember.values().stream()
                .filter(window -> window.getLast().lags().containsKey(zone))
                .mapToLong(window -> isUnreachable || isBacklog(window, zone)
                        ? window.getLast().lag(zone)
                        : 0)
                .max();
    }

    private static boolean isBacklog(Deque<LagSample> window, String zone) {
        long recentBatches =
                window.getLast().storedBatches() - window.getFirst().storedBatches();
        return window.size() == WINDOW_SAMPLES
                && window.stream().allMatch(sample -> sample.lag(zone) > 0)
                && window.getLast().lag(zone) > recentBatches;
    }
}
