package io.whorl.core.ring.placement;

import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.Ring;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The ranks that the current nodes had among the first ranks of the previous ring. They determine how many replicas an
 * assignment moves.
 */
final class PreviousRanks {
    private static final int GONE = -1;

    private final int ranks;
    /** The node of each partition and rank, or {@link #GONE}. */
    private final int[][] owners;

    /**
     * Reads the ranks from the previous ring.
     *
     * @param nodes the current nodes
     * @param partitions the number of partitions
     * @param ranks the number of ranks to consider
     * @param previous the previous ring, if any
     */
    PreviousRanks(PlacementNodes nodes, int partitions, int ranks, Optional<Ring> previous) {
        this.ranks = ranks;
        this.owners = new int[partitions][ranks];
        for (int partition = 0; partition < partitions; partition++) {
            Arrays.fill(owners[partition], GONE);
            if (previous.isPresent()) {
                List<NodeId> primaries = previous.get().primaries(partition, ranks);
                for (int rank = 0; rank < primaries.size(); rank++) {
                    owners[partition][rank] = Math.max(GONE, nodes.indexOf(primaries.get(rank)));
                }
            }
        }
    }

    /** Returns the node's previous rank in a partition, from 0, or {@link #ranks()} if it had none. */
    int of(int partition, int node) {
        for (int rank = 0; rank < ranks; rank++) {
            if (owners[partition][rank] == node) {
                return rank;
            }
        }
        return ranks;
    }

    /** Returns the current nodes that had a rank in a partition, in rank order. */
    int[] nodes(int partition) {
        return Arrays.stream(owners[partition]).filter(node -> node != GONE).toArray();
    }

    /**
     * Returns the number of replicas that an assignment moves: those whose node was not among the first N in the
     * previous ring.
     */
    int moves(int[][] sets, int replicas) {
        int moves = 0;
        for (int partition = 0; partition < sets.length; partition++) {
            for (int node : sets[partition]) {
                moves += of(partition, node) >= replicas ? 1 : 0;
            }
        }
        return moves;
    }

    /** Returns the number of ranks that are considered. */
    int ranks() {
        return ranks;
    }

    /** Returns the number of partitions. */
    int partitions() {
        return owners.length;
    }
}
