package io.whorl.core.ring;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Assigns partitions to nodes. Each partition has an ordered list of nodes, which is the preference list of all its
 * keys.
 *
 * <p>The first N nodes of a list are a bucket's primaries and the others are its fallback nodes, as in Dynamo (DeCandia
 * et al., SOSP 2007, sections 4.3 and 4.6). Partitions are of equal size (section 6.2, strategy 3). A list contains all
 * members, up to a maximum of {@link #MAX_LIST_LENGTH}. Immutable.
 *
 * @param preferenceLists one list per partition, in partition order
 */
public record Ring(List<List<NodeId>> preferenceLists) {
    /** The maximum number of partitions of a cluster. */
    public static final int MAX_PARTITIONS = 65_536;

    /** The maximum length of a preference list. */
    public static final int MAX_LIST_LENGTH = 32;

    /**
     * Validates and copies the lists.
     *
     * @throws IllegalArgumentException if the number of lists is not a power of two between 1 and
     *     {@link #MAX_PARTITIONS}, or if a list is empty, is longer than {@link #MAX_LIST_LENGTH} or contains a node
     *     twice
     */
    public Ring {
        requirePartitions(preferenceLists.size());
        List<List<NodeId>> copies = new ArrayList<>(preferenceLists.size());
        for (List<NodeId> list : preferenceLists) {
            if (list.isEmpty() || list.size() > MAX_LIST_LENGTH || new LinkedHashSet<>(list).size() < list.size()) {
                throw new IllegalArgumentException("partition " + copies.size() + ": a preference list must have 1 to "
                        + MAX_LIST_LENGTH + " distinct nodes, but was " + list);
            }
            copies.add(List.copyOf(list));
        }
        preferenceLists = List.copyOf(copies);
    }

    public static void requirePartitions(int partitions) {
        if (Integer.bitCount(partitions) != 1 || partitions < 1 || partitions > MAX_PARTITIONS) {
            throw new IllegalArgumentException("the number of partitions must be a power of two between 1 and "
                    + MAX_PARTITIONS + ", but was " + partitions);
        }
    }

    /** Returns the number of partitions, a power of two between 1 and {@link #MAX_PARTITIONS}. */
    public int partitions() {
        return preferenceLists.size();
    }

    /**
     * Returns the preference list of a partition: at least one node, without duplicates, the most preferred first. The
     * list is immutable.
     *
     * @throws IndexOutOfBoundsException if there is no such partition
     */
    public List<NodeId> preferenceList(int partition) {
        return preferenceLists.get(partition);
    }

    /**
     * Returns the nodes that store a partition of a bucket.
     *
     * @param partition the partition, from 0
     * @param replicas the bucket's N, at least 1
     * @return the first {@code replicas} nodes of the preference list, or the whole list if it is shorter; immutable
     * @throws IndexOutOfBoundsException if there is no such partition
     * @throws IllegalArgumentException if {@code replicas} is below 1
     */
    public List<NodeId> primaries(int partition, int replicas) {
        if (replicas < 1) {
            throw new IllegalArgumentException("replicas must be at least 1, but was " + replicas);
        }
        List<NodeId> list = preferenceList(partition);
        return list.subList(0, Math.min(replicas, list.size()));
    }

    /** Returns the distinct nodes of all preference lists, ordered by id. */
    public List<NodeId> nodes() {
        Set<NodeId> nodes = new LinkedHashSet<>();
        preferenceLists.forEach(nodes::addAll);
        return nodes.stream().sorted().toList();
    }

    /** Returns the number of partitions. The lists are omitted because of their size. */
    @Override
    public String toString() {
        return "Ring[" + partitions() + " partitions]";
    }
}
