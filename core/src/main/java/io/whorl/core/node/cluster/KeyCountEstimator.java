package io.whorl.core.node.cluster;

import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.Collection;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Records the key count that each member has reported for each bucket, and estimates from these the number of keys in
 * partitions whose replica nodes are unreachable. Callable on any thread.
 */
final class KeyCountEstimator {
    /**
     * The partitions of a bucket have similar numbers of keys, because a hash distributes the keys. An extrapolation
     * that yields fewer keys than this is too unreliable to override a replica node's own report.
     */
    private static final double MIN_RELIABLE_KEYS = 10;

    private final Map<NodeId, Map<Long, KeyCount>> members = new ConcurrentSkipListMap<>();

    /**
     * A member's share of a bucket.
     *
     * @param replicas the number of partitions of which the member has a replica
     * @param keys the total number of keys in those replicas
     */
    record KeyCount(int replicas, long keys) {
        double perReplica() {
            return replicas == 0 ? 0 : (double) keys / replicas;
        }

        /** Estimates the number of keys in the given number of partitions. */
        long keysIn(int partitions) {
            return rounded(perReplica() * partitions);
        }
    }

    /** Records the key count that a member has reported for a bucket. */
    void record(NodeId member, long bucket, KeyCount count) {
        members.computeIfAbsent(member, id -> new ConcurrentSkipListMap<>()).put(bucket, count);
    }

    /**
     * Estimates the number of keys in some partitions of a bucket.
     *
     * @param partitions the number of partitions
     * @param replicaNodes the current or former replica nodes of these partitions
     * @return the estimate; 0 if the partitions are reported to be empty; empty if there is no basis for an estimate
     */
    OptionalLong estimate(long bucket, int partitions, Collection<NodeId> replicaNodes) {
        double reportedPerReplica = -1;
        double othersPerReplica = 0;
        for (Map.Entry<NodeId, Map<Long, KeyCount>> member : members.entrySet()) {
            KeyCount count = member.getValue().get(bucket);
            // A report from before the member got its first replica does not show that the partitions are empty.
            if (count != null && count.replicas() > 0 && replicaNodes.contains(member.getKey())) {
                reportedPerReplica = Math.max(reportedPerReplica, count.perReplica());
            } else if (count != null) {
                othersPerReplica = Math.max(othersPerReplica, count.perReplica());
            }
        }
        double extrapolated = othersPerReplica * partitions;
        if (reportedPerReplica < 0) {
            return extrapolated > 0 ? OptionalLong.of(rounded(extrapolated)) : OptionalLong.empty();
        }
        // A replica node's last report may be older than most of its keys.
        return OptionalLong.of(rounded(
                Math.max(reportedPerReplica * partitions, extrapolated >= MIN_RELIABLE_KEYS ? extrapolated : 0)));
    }

    /** Estimates the total number of distinct keys in a bucket. */
    long estimateTotal(long bucket, int partitions) {
        double maxPerReplica = 0;
        for (Map<Long, KeyCount> member : members.values()) {
            KeyCount count = member.get(bucket);
            maxPerReplica = Math.max(maxPerReplica, count == null ? 0 : count.perReplica());
        }
        return rounded(maxPerReplica * partitions);
    }

    /**
     * Returns the median of the members' numbers of keys per replica, or 0 if none is known. The number of a member that
     * is receiving replicas is too high, because it includes the keys of replicas that it does not own yet.
     */
    long typicalPerReplica(long bucket) {
        double[] perReplica = members.values().stream()
                .map(member -> member.get(bucket))
                .filter(count -> count != null && count.replicas() > 0)
                .mapToDouble(KeyCount::perReplica)
                .sorted()
                .toArray();
        return perReplica.length == 0 ? 0 : rounded(perReplica[(perReplica.length - 1) / 2]);
    }

    private static long rounded(double keys) {
        return keys > 0 ? Math.max(1, Math.round(keys)) : 0;
    }

    void forget(NodeId member) {
        members.remove(member);
    }

    /** Forgets the buckets that the state shows as dropped. */
    void forgetDropped(ClusterState state) {
        for (Map<Long, KeyCount> counts : members.values()) {
            counts.keySet().removeIf(state::wasDropped);
        }
    }
}
