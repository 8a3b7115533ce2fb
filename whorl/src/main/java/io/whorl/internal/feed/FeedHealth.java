package io.whorl.internal.feed;

import io.whorl.api.RequestTimedOutException;
import io.whorl.api.WhorlException;
import io.whorl.core.feature.changes.FollowPosition;
import io.whorl.core.message.FollowMessage.FollowResult;
import io.whorl.core.message.value.Failure;
import io.whorl.internal.request.FailureTranslator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the outcomes of a feed's queries reveal about the replicas. A follower retries and rolls back silently, which is
 * not enough for a subscriber that reports its state, or that keeps a copy against the loss of the bucket. Thread-safe.
 */
public final class FeedHealth {
    /** The partitions whose latest query has failed. */
    private final Map<Integer, Failure> failed = new ConcurrentHashMap<>();

    /** The partitions whose replicas, when they last responded, lacked writes that the feed has delivered. */
    private final Set<Integer> behind = ConcurrentHashMap.newKeySet();

    private final AtomicLong losses = new AtomicLong();
    private final AtomicLong rollbacks = new AtomicLong();

    FeedHealth() {}

    void onResult(int partition, FollowResult result) {
        switch (result.status()) {
            case BEHIND, PARTIAL -> behind.add(partition);
            case RETIRED -> rollbacks.incrementAndGet();
            case SERVED, PRUNED -> behind.remove(partition);
        }
        failed.remove(partition);
    }

    /** Called if the token names a retirement that the cluster lacks, because it was started from older directories. */
    void onForeignToken() {
        rollbacks.incrementAndGet();
        losses.incrementAndGet();
    }

    void onFailure(int partition, Failure failure) {
        failed.put(partition, failure);
    }

    boolean hasFailed(int partition) {
        return failed.containsKey(partition);
    }

    /** A survey is never parked, so it shows that the replicas are back sooner than a poll of an idle partition does. */
    void onSurveyed(int partition) {
        failed.remove(partition);
    }

    /** Must be called before the listener learns the position, so that no token is ahead of {@link #losses}. */
    void onPosition(int partition, FollowPosition position) {
        if (!position.known() && behind.contains(partition)) {
            rollbacks.incrementAndGet();
            losses.incrementAndGet();
            behind.remove(partition);
        }
    }

    /** Returns why some partition cannot be followed at the moment, or empty if all can. */
    public Optional<WhorlException> outage() {
        Optional<WhorlException> failure = failed.values().stream().findAny().map(FailureTranslator::exception);
        return failure.isPresent() || behind.isEmpty()
                ? failure
                : Optional.of(new RequestTimedOutException(
                        0, 1, "no replica that responds has all writes that were already delivered"));
    }

    /** Returns how often a partition has rolled back because no replica had the writes that were delivered. */
    public long losses() {
        return losses.get();
    }

    /**
     * Returns how often a partition has rolled back, for a loss or for a retirement of actors. While this is 0, the replicas
     * have had every write that the feed has delivered, or that its token covers.
     */
    public long rollbacks() {
        return rollbacks.get();
    }
}
