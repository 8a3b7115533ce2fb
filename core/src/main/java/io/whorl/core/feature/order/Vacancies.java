package io.whorl.core.feature.order;

import io.whorl.core.ring.ReplicaId;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * The partitions in which one incarnation of a peer has declared that it coordinates no updates. A put or delete need not wait
 * for the peer there, which matters while the peer is slow or has just started. Confined to the shard's lane.
 *
 * <p>Why it is safe: the peer's earlier updates completed before its notice, so a write that begins afterwards meets them in its
 * quorum. A later update needs this node's grant, and the claim for that grant ends the vacancy. Notices and claims may overtake
 * each other, so their request numbers order them.
 *
 * <p>Source: docs/internals/order.md, "A node without the role".
 */
public final class Vacancies {
    /** A notice expires, because the claim that would end it can be lost in a network partition. */
    private static final long VALID_NANOS = 5_000_000_000L;

    private final Map<Integer, Vacancy> vacancies = new TreeMap<>();

    /** For each partition, the highest request number of the peer's claims and notices. */
    private final Map<Integer, Long> latestRequests = new TreeMap<>();

    /**
     * Declares that the sender has no {@link CoordinatorRole} in some partitions. It does not cover local updates.
     *
     * @param epoch that of the sender's lane. The notice covers no later slots or buckets
     */
    public record VacancyNotice(long request, long epoch, BitSet partitions) {}

    private record Vacancy(long slotsEpoch, long noticeEpoch, long since, long renewedAt) {
        boolean isValid(long currentSlotsEpoch, long now) {
            return slotsEpoch == currentSlotsEpoch && now - renewedAt < VALID_NANOS;
        }
    }

    Vacancies() {}

    /** @param slotsEpoch the epoch in which this lane last saw the partition's slots change */
    void onNotice(VacancyNotice notice, int partition, long slotsEpoch, long now) {
        if (slotsEpoch <= notice.epoch && advance(partition, notice.request)) {
            Vacancy previous = vacancies.get(partition);
            boolean continues =
                    previous != null && previous.noticeEpoch == notice.epoch && previous.isValid(slotsEpoch, now);
            vacancies.put(partition, new Vacancy(slotsEpoch, notice.epoch, continues ? previous.since : now, now));
        }
    }

    void onClaim(int partition, long request) {
        if (advance(partition, request)) {
            vacancies.remove(partition);
        }
    }

    /** Returns false for a message that is repeated, or that a later one has overtaken. */
    private boolean advance(int partition, long request) {
        boolean isLatest = request > latestRequests.getOrDefault(partition, 0L);
        if (isLatest) {
            latestRequests.put(partition, request);
        }
        return isLatest;
    }

    /** Ends all vacancies, because the peer may take roles without a grant while it is disconnected. */
    void clear() {
        vacancies.clear();
    }

    /** Returns true if the peer has coordinated no update of the replica since the given time. */
    boolean covers(ReplicaId replica, long slotsEpoch, long since, long now) {
        Vacancy vacancy = vacancies.isEmpty() ? null : vacancies.get(replica.partition());
        return vacancy != null
                && vacancy.isValid(slotsEpoch, now)
                && replica.bucket() <= vacancy.noticeEpoch
                && since - vacancy.since > 0;
    }
}
