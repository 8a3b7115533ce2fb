package io.whorl.core.ring.placement;

import java.util.Arrays;

/**
 * The cost of assigning each node to each partition. For each partition, a few <em>listed</em> nodes have individual
 * costs. All other nodes share one default cost, which is the highest.
 */
final class AssignmentCosts {
    /** The cost of an assignment that is not allowed. */
    static final int FORBIDDEN = Integer.MAX_VALUE;

    private static final int MOVE_COST = 10_000;
    private static final int[] NO_NODES = {};

    /** For each partition, the nodes that have an individual cost. */
    private final int[][] listed;

    private final int[][] costs;
    private final int defaultCost;

    /**
     * Computes the costs for choosing the primaries for one N. They combine three penalties: for moving a replica, for
     * deviating from the guide, and for the node's previous rank. The rank penalty is the smallest, and makes the
     * solver prefer the nodes that came first in the previous list, which leaves more choice for the other values of N.
     *
     * @param before the ranks in the previous ring
     * @param replicas N
     * @param guide the nodes to prefer
     * @param within for each partition the only nodes that are allowed, or null if all are
     */
    AssignmentCosts(PreviousRanks before, int replicas, Guide guide, int[][] within) {
        this.listed = new int[before.partitions()][];
        this.costs = new int[before.partitions()][];
        for (int partition = 0; partition < listed.length; partition++) {
            listed[partition] =
                    within == null ? union(before.nodes(partition), guide.nodes(partition)) : within[partition];
            costs[partition] = new int[listed[partition].length];
            for (int i = 0; i < costs[partition].length; i++) {
                int rank = before.of(partition, listed[partition][i]);
                int guidePenalty = contains(guide.nodes(partition), listed[partition][i]) ? 0 : guide.cost();
                costs[partition][i] = (rank >= replicas ? MOVE_COST : 0) + guidePenalty + rank;
            }
        }
        this.defaultCost = within == null ? MOVE_COST + guide.cost() + before.ranks() : FORBIDDEN;
    }

    /**
     * The nodes that the solver should prefer.
     *
     * @param sets the preferred nodes of each partition, or null for no preference
     * @param cost the penalty for choosing another node
     */
    record Guide(int[][] sets, int cost) {
        static final Guide NONE = new Guide(null, 0);

        /** Returns a guide that only breaks ties between assignments that move the same amount of data. */
        static Guide weak(int[][] sets) {
            return new Guide(sets, 10);
        }

        /** Returns a guide from which the solver deviates only to balance load or to spread zones. */
        static Guide strong(int[][] sets) {
            return new Guide(sets, 2 * MOVE_COST);
        }

        int[] nodes(int partition) {
            return sets == null ? NO_NODES : sets[partition];
        }
    }

    /** Returns the nodes that have an individual cost for a partition. The caller must not modify the array. */
    int[] listed(int partition) {
        return listed[partition];
    }

    /** Returns the cost of the partition's {@code i}-th listed node. */
    int costOfListed(int partition, int i) {
        return costs[partition][i];
    }

    /** Returns the cost of every node that is not listed, which may be {@link #FORBIDDEN}. */
    int defaultCost() {
        return defaultCost;
    }

    boolean isListed(int partition, int node) {
        return contains(listed[partition], node);
    }

    int cost(int partition, int node) {
        for (int i = 0; i < listed[partition].length; i++) {
            if (listed[partition][i] == node) {
                return costs[partition][i];
            }
        }
        return defaultCost;
    }

    static boolean contains(int[] nodes, int node) {
        for (int candidate : nodes) {
            if (candidate == node) {
                return true;
            }
        }
        return false;
    }

    private static int[] union(int[] first, int[] second) {
        int[] all = Arrays.copyOf(first, first.length + second.length);
        int count = first.length;
        for (int node : second) {
            if (!contains(first, node)) {
                all[count++] = node;
            }
        }
        return Arrays.copyOf(all, count);
    }
}
