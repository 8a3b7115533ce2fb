package io.whorl.api;

import java.util.List;
import java.util.Objects;

/**
 * A snapshot of the ring, which assigns partitions to members. Immutable.
 *
 * @param clusterName the name of the cluster
 * @param preferenceLists the ids of the members for each partition, in order of preference. A bucket with N replicas
 *     uses the first N as replica nodes, and the others as fallback nodes. The list is empty until the node belongs to
 *     a cluster
 */
public record RingStatus(String clusterName, List<List<String>> preferenceLists) {

    /** Rejects null components and copies the lists. */
    public RingStatus {
        Objects.requireNonNull(clusterName, "clusterName");
        preferenceLists = preferenceLists.stream().map(List::copyOf).toList();
    }
}
