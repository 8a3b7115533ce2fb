package io.whorl.core.ring.placement;

import io.whorl.core.ring.placement.AssignmentCosts.Guide;

/**
 * One attempt at choosing the first ranks of all preference lists. The ranks are represented as nested sets: a
 * partition's primaries for N = 1 are a subset of those for N = 2, and so on.
 *
 * <p>Each set is the optimum of a {@link SlotAssignment} that gives every node its {@link FairShares fair share} and
 * every zone its {@link ZoneQuotas quota}. The main cost is the number of replicas that move for that N. The sets
 * constrain each other, so the order in which they are chosen matters. There are three strategies:
 * <ul>
 *   <li>{@link #guided} works upward from N = 1, and prefers the nodes of the optimal set for the default N.
 *   <li>{@link #guidedInward} does the same up to the default N, and then uses that result as a guide to work downward
 *       from the largest N. If nodes or zones are at their limit, the largest sets have the least choice and must be
 *       chosen first.
 *   <li>{@link #anchored} starts with the optimal set for the default N, and works downward and upward from it.
 * </ul>
 */
final class PrimaryRanks {
    /** The N for which movement is minimized first: the default N of a bucket. */
    static final int ANCHOR = 3;

    private final PlacementTarget target;
    private final int salt;
    /** The chosen primaries, indexed by N − 1 and partition. Each set is unordered. */
    private final int[][][] sets;

    private PrimaryRanks(PlacementTarget target, int salt) {
        this.target = target;
        this.salt = salt;
        this.sets = new int[target.ranks()][][];
    }

    /** Works upward from N = 1. Movement is minimal for N = 1, and close to minimal for the other values. */
    static PrimaryRanks guided(PlacementTarget target, int salt) {
        PrimaryRanks attempt = new PrimaryRanks(target, salt);
        attempt.growInside();
        attempt.growOutside();
        return attempt;
    }

    /** Works downward from the largest N. Movement is close to minimal for values up to the default N. */
    static PrimaryRanks guidedInward(PlacementTarget target, int salt) {
        PrimaryRanks attempt = new PrimaryRanks(target, salt);
        attempt.growInside();
        attempt.shrink();
        return attempt;
    }

    /**
     * Works in both directions from the default N. Movement is minimal for that N, at the expense of the others,
     * especially N = 1.
     */
    static PrimaryRanks anchored(PlacementTarget target, int salt) {
        PrimaryRanks attempt = new PrimaryRanks(target, salt);
        int anchor = attempt.anchor();
        attempt.sets[anchor - 1] = attempt.best(anchor);
        for (int n = anchor - 1; n >= 1; n--) {
            attempt.sets[n - 1] = attempt.choose(n, attempt.noNodes(), Guide.NONE, attempt.sets[n]);
        }
        attempt.growOutside();
        return attempt;
    }

    private int anchor() {
        return Math.min(ANCHOR, sets.length);
    }

    /** Returns the indexes of the chosen nodes, by partition and rank. */
    int[][] lists() {
        int[][] lists = new int[target.partitions()][sets.length];
        for (int partition = 0; partition < lists.length; partition++) {
            for (int rank = 0; rank < sets.length; rank++) {
                lists[partition][rank] = owner(partition, rank);
            }
        }
        return lists;
    }

    private int owner(int partition, int rank) {
        for (int node : sets[rank][partition]) {
            if (rank == 0 || !AssignmentCosts.contains(sets[rank - 1][partition], node)) {
                return node;
            }
        }
        throw new IllegalStateException("rank " + rank + " of partition " + partition + " has no node");
    }

    /**
     * Returns the number of slots by which the loads deviate from the fair shares, summed over all N. It is 0 if every
     * N is balanced.
     */
    int imbalance() {
        int imbalance = 0;
        for (int n = 1; n <= sets.length; n++) {
            imbalance += target.imbalance(n, sets[n - 1]);
        }
        return imbalance;
    }

    /** Returns the number of replicas that a bucket with the default N moves beyond 1.2 times the minimum. */
    int anchorExcess() {
        return target.excess(anchor(), sets[anchor() - 1]);
    }

    /** Returns the number of replicas that move beyond 1.2 times the minimum, summed over all N. */
    int excess() {
        int excess = 0;
        for (int n = 1; n <= sets.length; n++) {
            excess += target.excess(n, sets[n - 1]);
        }
        return excess;
    }

    private int[][] noNodes() {
        return new int[target.partitions()][0];
    }

    /** Returns the optimal set for one N in isolation, with ties broken by this attempt's salt. */
    private int[][] best(int n) {
        return salt == 0 ? target.set(n) : choose(n, noNodes(), Guide.NONE, null);
    }

    private void growInside() {
        Guide guide = Guide.weak(best(anchor()));
        for (int n = 1; n <= anchor(); n++) {
            sets[n - 1] = choose(n, n == 1 ? noNodes() : sets[n - 2], guide, null);
        }
    }

    private void growOutside() {
        Guide guide = Guide.weak(best(sets.length));
        for (int n = anchor() + 1; n <= sets.length; n++) {
            sets[n - 1] = choose(n, sets[n - 2], guide, null);
        }
    }

    /** Chooses all sets again from the largest N downward, guided by the existing sets up to the default N. */
    private void shrink() {
        int[][] within = null;
        for (int n = sets.length; n >= 1; n--) {
            within = choose(n, noNodes(), Guide.strong(sets[Math.min(n, anchor()) - 1]), within);
            sets[n - 1] = within;
        }
    }

    private int[][] choose(int n, int[][] fixed, Guide guide, int[][] within) {
        return target.choose(n, fixed, guide, within, salt);
    }
}
