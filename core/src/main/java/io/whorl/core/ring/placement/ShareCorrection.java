package io.whorl.core.ring.placement;

import java.util.Arrays;

/**
 * Corrects preference lists in which a node misses its fair share for some N.
 *
 * <p>{@link PrimaryRanks} chooses the primaries for one N at a time. Rounding the shares for one N can therefore leave
 * no balanced choice for the next: a node that is due a slot may already be in every partition in which its zone has
 * room. This class changes several N at once. It searches, by iterative deepening, for the shortest chain of swaps
 * that lowers the imbalance and keeps the {@link ZoneQuotas}. Each swap corrects one node, possibly at the expense of
 * another, which the next swap corrects.
 */
final class ShareCorrection {
    private static final int MAX_CHAIN_LENGTH = 6;

    /** Bounds the time of a search that finds nothing. */
    private static final int MAX_SWAPS = 200_000;

    private final PlacementNodes nodes;
    private final PlacementTarget target;
    /** The nodes of the balanced ranks, by partition and rank. */
    private final int[][] lists;
    /** The number of slots, by N − 1 and node. */
    private final int[][] loads;

    private int imbalance;
    private int swaps;

    private ShareCorrection(PlacementNodes nodes, PlacementTarget target, int[][] lists) {
        this.nodes = nodes;
        this.target = target;
        this.lists = lists;
        this.loads = new int[target.ranks()][nodes.count()];
        for (int n = 1; n <= loads.length; n++) {
            for (int[] list : lists) {
                for (int rank = 0; rank < n; rank++) {
                    loads[n - 1][list[rank]]++;
                }
            }
            for (int node = 0; node < nodes.count(); node++) {
                imbalance += Math.abs(surplus(n, node));
            }
        }
    }

    /** Changes the lists in place. Balanced lists stay as they are. */
    static void apply(PlacementNodes nodes, PlacementTarget target, int[][] lists) {
        ShareCorrection correction = new ShareCorrection(nodes, target, lists);
        for (int length = 1; length <= MAX_CHAIN_LENGTH && correction.imbalance > 0; ) {
            length = correction.lowerBelow(correction.imbalance, length) ? 1 : length + 1;
        }
    }

    private int surplus(int n, int node) {
        return target.surplus(n, node, loads[n - 1][node]);
    }

    /** Applies a chain of at most this length that lowers the imbalance below the bound, or returns false. */
    private boolean lowerBelow(int bound, int length) {
        if (imbalance < bound || length == 0) {
            return imbalance < bound;
        }
        for (int n = 1; n <= loads.length; n++) {
            for (int node = 0; node < nodes.count(); node++) {
                if (surplus(n, node) != 0) {
                    return correct(n, node, bound, length);
                }
            }
        }
        return false;
    }

    /** Tries each swap that brings the node closer to its share for this N as the start of a chain. */
    private boolean correct(int n, int node, int bound, int length) {
        boolean hasSurplus = surplus(n, node) > 0;
        for (int[] list : lists) {
            if (rankOf(list, node) < n != hasSurplus) {
                continue;
            }
            for (int other = 0; other < nodes.count() && swaps < MAX_SWAPS; other++) {
                if (rankOf(list, other) < n != hasSurplus) {
                    swaps++;
                    swap(list, node, other);
                    if (keepsQuotas(list) && lowerBelow(bound, length - 1)) {
                        return true;
                    }
                    swap(list, node, other);
                }
            }
        }
        return false;
    }

    /** Returns the length of the list for a node that is not in it. */
    private static int rankOf(int[] list, int node) {
        int rank = 0;
        while (rank < list.length && list[rank] != node) {
            rank++;
        }
        return rank;
    }

    /** Exchanges the ranks of two nodes. If one of them is not in the list, it replaces the other. */
    private void swap(int[] list, int first, int second) {
        int firstRank = rankOf(list, first);
        int secondRank = rankOf(list, second);
        move(list, first, firstRank, secondRank);
        move(list, second, secondRank, firstRank);
    }

    private void move(int[] list, int node, int from, int to) {
        if (to < list.length) {
            list[to] = node;
        }
        for (int n = Math.min(from, to) + 1; n <= Math.max(from, to); n++) {
            imbalance -= Math.abs(surplus(n, node));
            loads[n - 1][node] += to < from ? 1 : -1;
            imbalance += Math.abs(surplus(n, node));
        }
    }

    private boolean keepsQuotas(int[] list) {
        int[] zones = Arrays.stream(list).map(nodes::zone).toArray();
        for (int rank = 0; rank < zones.length; rank++) {
            if (!target.quotas(rank + 1).permits(zones, rank, zones[rank])) {
                return false;
            }
        }
        return true;
    }
}
