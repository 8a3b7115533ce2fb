package io.whorl.core.changes;

import io.whorl.core.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The buckets that have a follower anywhere in the cluster, as far as this node knows. Shared by all lanes. */
public final class FollowedBuckets {
    /** A node sends a notice with the first query after this time. An idle follower sends one every ten seconds. */
    private static final long NOTICE_INTERVAL_NANOS = 5_000_000_000L;

    /** Outlasts a lost notice, and the restart of a subscriber that resumes from its token. */
    private static final long NOTICE_VALID_NANOS = 45_000_000_000L;

    private final Map<Long, Long> followedAt = new ConcurrentSkipListMap<>();
    private final Map<Long, Long> noticeSentAt = new ConcurrentSkipListMap<>();
    private final Map<Long, StampTable> stamps = new ConcurrentSkipListMap<>();

    /** Records a query of a follower that is connected to this node. Returns true if the members are due a notice. */
    boolean onQuery(long bucket, long now) {
        Long sentAt = noticeSentAt.get(bucket);
        if (sentAt != null && now - sentAt < NOTICE_INTERVAL_NANOS) {
            return false;
        }
        noticeSentAt.put(bucket, now);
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
        for (Map<Long, ?> byBucket : List.of(followedAt, noticeSentAt, stamps)) {
            byBucket.keySet()
                    .removeIf(bucket ->
                            bucket <= state.epoch() && state.bucket(bucket).isEmpty());
        }
    }

    /** Returns true if the bucket has had a follower recently. */
    public boolean isFollowed(long bucket, long now) {
        Long at = followedAt.isEmpty() ? null : followedAt.get(bucket);
        return at != null && now - at < NOTICE_VALID_NANOS;
    }
}
