package io.whorl.core.ring;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A set of replica ids that takes one bit for each. Not thread-safe. */
public final class ReplicaBits {

    /** No value is empty. */
    private final Map<Long, BitSet> byBucket = new LinkedHashMap<>();

    private int size;

    public boolean contains(ReplicaId id) {
        BitSet partitions = byBucket.get(id.bucket());
        return partitions != null && partitions.get(id.partition());
    }

    public void add(ReplicaId id) {
        BitSet partitions = byBucket.computeIfAbsent(id.bucket(), bucket -> new BitSet());
        size += partitions.get(id.partition()) ? 0 : 1;
        partitions.set(id.partition());
    }

    public void remove(ReplicaId id) {
        BitSet partitions = byBucket.get(id.bucket());
        if (partitions != null && partitions.get(id.partition())) {
            partitions.clear(id.partition());
            size--;
            if (partitions.isEmpty()) {
                byBucket.remove(id.bucket());
            }
        }
    }

    public int size() {
        return size;
    }

    /** Returns a sorted copy of the numbers of the buckets that have a replica in this set. */
    public Set<Long> buckets() {
        return new TreeSet<>(byBucket.keySet());
    }

    /** Returns a copy of the ids of one bucket, in order. */
    public List<ReplicaId> ofBucket(long bucket) {
        return byBucket.getOrDefault(bucket, new BitSet()).stream()
                .mapToObj(partition -> new ReplicaId(bucket, partition))
                .toList();
    }
}
