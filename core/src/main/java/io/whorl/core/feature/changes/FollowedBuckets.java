package io.whorl.core.feature.changes;

import io.whorl.core.ring.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The buckets that have a follower anywhere in the cluster, as far as this node knows. Shared by all lanes. */
public final class FollowedBuckets {
    /**
     * A node sends a notice with the first query that comes this long after the latest notice of any node. An idle
     * follower sends a query every ten seconds.
     */
    private static final long NOTICE_INTERVAL_NANOS = 5_000_000_000L;

    /** Outlasts a lost notice, and the restart of a subscriber that resumes from its token. */
    private static final long NOTICE_VALID_NANOS = 45_000_000_000L;

    private final Map<Long, Long> followedAt = new ConcurrentSkipListMap<>();
    private final Map<Long, StampTable> stamps = new ConcurrentSkipListMap<>();

    /** Records a query of a follower that is connected to this node. Returns true if the members are due a notice. */
    boolean onQuery(long bucket, long now) {
        Long noticedAt = followedAt.get(bucket);
        if (noticedAt != null && now - noticedAt < NOTICE_INTERVAL_NANOS) {
            return false;
        }
        onNotice(bucket, now);
        return true;
    }

    void onNotice(long bucket, long now) {
        followedAt.put(bucket, now);
    }

    /** Returns the stamps of a bucket's replicas. */
    StampTable stamps(long bucket, int partitions) {
        return stamps.computeIfAbsent(bucket, absent -> new StampTable(partitions));
    }

    /** Forgets the buckets that the state shows as dropped. */
    void forgetDropped(ClusterState state) {
        for (Map<Long, ?> byBucket : List.of(followedAt, stamps)) {
            byBucket.keySet().removeIf(state::wasDropped);
        }
    }

    /** Returns true if the bucket has had a follower recently. */
    public boolean isFollowed(long bucket, long now) {
        Long at = followedAt.isEmpty() ? null : followedAt.get(bucket);
        return at != null && now - at < NOTICE_VALID_NANOS;
    }
}
