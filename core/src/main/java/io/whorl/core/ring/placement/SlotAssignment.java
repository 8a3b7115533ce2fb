package io.whorl.core.ring.placement;

import io.whorl.core.ring.Ring;
import java.util.Arrays;

/**
 * Assigns nodes to every partition at minimum cost, such that each node gets its fair share and each partition keeps
 * the quotas of the zones.
 *
 * <p>This is a minimum-cost flow from partitions through zones to nodes, with a convex penalty for the distance of each
 * node's load from its share. It is solved by successive shortest paths (Ahuja, Magnanti and Orlin, <i>Network
 * Flows</i>, 1993, sections 9.7, 9.8 and 14.4).
 *
 * <p>First each partition gets its cheapest nodes, which is optimal if loads are ignored. Then {@link AugmentingPaths}
 * applies the cheapest chains of slot transfers for as long as they reduce the total cost. Shortest paths keep the
 * assignment optimal for its current loads, so the final assignment is the optimum.
 */
final class SlotAssignment {
    /**
     * The penalty per slot of imbalance. It exceeds the cost of any path, even one through every node of a very large
     * cluster.
     */
    static final long PENALTY_PER_SLOT = 10_000_000_000L;

    final PlacementNodes nodes;
    final AssignmentCosts costs;
    /** The number of slots to assign per partition. Slot {@code i} belongs to partition {@code i / size}. */
    final int size;

    /** For each partition, the nodes that it already has and that this assignment cannot change. */
    private final int[][] fixed;

    private final ZoneQuotas quotas;
    private final FairShares shares;
    private final int salt;
    /** For each node, its total number of slots, including the fixed ones. */
    private final int[] load;
    /** For each slot, the node that owns it. */
    private final int[] owner;
    /** For each slot, its index in its owner's row of {@link #slots}. */
    private final int[] indexInOwner;
    /** For each node, its assigned slots. {@link #assignedCount} gives the number of valid entries. */
    private final int[][] slots;

    private final int[] assignedCount;

    /**
     * Creates an assignment problem.
     *
     * @param nodes the nodes to choose from
     * @param shares the number of slots that each node should end up with
     * @param costs the cost of each choice
     * @param fixed for each partition the nodes that it already has; empty arrays if none
     * @param size the number of additional nodes that each partition needs. That many choices must be allowed,
     *     whichever are made first.
     * @param quotas the number of each partition's nodes in each zone, including its fixed nodes
     * @param salt varies the tie-breaking order
     */
    SlotAssignment(
            PlacementNodes nodes,
            FairShares shares,
            AssignmentCosts costs,
            int[][] fixed,
            int size,
            ZoneQuotas quotas,
            int salt) {
        this.nodes = nodes;
        this.shares = shares;
        this.costs = costs;
        this.fixed = fixed;
        this.size = size;
        this.quotas = quotas;
        this.salt = salt;
        this.load = loads(fixed, nodes.count());
        this.owner = new int[fixed.length * size];
        this.indexInOwner = new int[owner.length];
        this.slots = new int[nodes.count()][4];
        this.assignedCount = new int[nodes.count()];
        Arrays.fill(owner, -1);
    }

    /** Returns, for each node, the number of the given sets that contain it. */
    static int[] loads(int[][] sets, int nodes) {
        int[] loads = new int[nodes];
        for (int[] set : sets) {
            for (int node : set) {
                loads[node]++;
            }
        }
        return loads;
    }

    /** Solves the problem. Returns, for each partition, its fixed nodes followed by the chosen ones. */
    int[][] solve() {
        for (int partition : shuffledPartitions()) {
            for (int slot = partition * size; slot < (partition + 1) * size; slot++) {
                assign(slot, cheapest(partition, slot));
            }
        }
        AugmentingPaths paths = new AugmentingPaths(this, fixed.length, nodes.seed(salt));
        while (paths.improve()) {
            // The loop terminates because each phase lowers the total cost, a non-negative integer.
        }
        int[][] sets = new int[fixed.length][];
        for (int partition = 0; partition < sets.length; partition++) {
            int count = fixed[partition].length;
            sets[partition] = Arrays.copyOf(fixed[partition], count + size);
            System.arraycopy(owner, partition * size, sets[partition], count, size);
        }
        return sets;
    }

    /** Returns the partitions in pseudo-random order, so that no node receives a run of adjacent partitions. */
    private int[] shuffledPartitions() {
        long seed = nodes.seed(salt);
        long[] keys = new long[fixed.length];
        for (int partition = 0; partition < keys.length; partition++) {
            keys[partition] =
                    RendezvousHash.mix(seed + partition) / Ring.MAX_PARTITIONS * Ring.MAX_PARTITIONS + partition;
        }
        Arrays.sort(keys);
        return Arrays.stream(keys)
                .mapToInt(key -> Math.floorMod(key, Ring.MAX_PARTITIONS))
                .toArray();
    }

    private int cheapest(int partition, int slot) {
        int best = -1;
        int bestCost = AssignmentCosts.FORBIDDEN;
        int[] listed = costs.listed(partition);
        for (int i = 0; i < listed.length; i++) {
            int cost = costs.costOfListed(partition, i);
            if (cost <= bestCost && permits(slot, listed[i])) {
                if (best < 0 || cost < bestCost || isPreferred(partition, listed[i], best)) {
                    best = listed[i];
                    bestCost = cost;
                }
            }
        }
        return best < 0 ? highestScoring(partition, slot) : best;
    }

    /** Returns the highest-scoring node that may own a slot. Nodes that are below their share have priority. */
    private int highestScoring(int partition, int slot) {
        int best = -1;
        boolean bestIsFull = true;
        double bestScore = Double.NEGATIVE_INFINITY;
        for (int node = 0; node < nodes.count(); node++) {
            boolean full = load[node] >= shares.max(node);
            if (full && !bestIsFull || !permits(slot, node)) {
                continue;
            }
            double score = nodes.score(partition, node, salt);
            if (bestIsFull && !full || score > bestScore) {
                best = node;
                bestIsFull = full;
                bestScore = score;
            }
        }
        return best;
    }

    private boolean isPreferred(int partition, int node, int other) {
        boolean full = load[node] >= shares.max(node);
        if (full != load[other] >= shares.max(other)) {
            return !full;
        }
        return nodes.score(partition, node, salt) > nodes.score(partition, other, salt);
    }

    int owner(int slot) {
        return owner[slot];
    }

    /** Returns the number of slots assigned to a node. */
    int assignedCount(int node) {
        return assignedCount[node];
    }

    /** Returns the {@code i}-th slot assigned to a node. */
    int slot(int node, int i) {
        return slots[node][i];
    }

    /** Returns true if the node may replace the slot's current owner. */
    boolean permits(int slot, int node) {
        return !has(slot / size, node) && permitsZone(slot, nodes.zone(node));
    }

    /** Returns true if the partition already has the node. */
    boolean has(int partition, int node) {
        for (int slot = partition * size; slot < (partition + 1) * size; slot++) {
            if (owner[slot] == node) {
                return true;
            }
        }
        return AssignmentCosts.contains(fixed[partition], node);
    }

    /** Returns true if the quotas of the zones allow a node of this zone to own the slot. */
    boolean permitsZone(int slot, int zone) {
        if (!quotas.isConstraint()) {
            return true;
        }
        int partition = slot / size;
        int[] chosen = new int[fixed[partition].length + size];
        int count = 0;
        for (int node : fixed[partition]) {
            chosen[count++] = nodes.zone(node);
        }
        for (int other = partition * size; other < (partition + 1) * size; other++) {
            if (other != slot && owner[other] >= 0) {
                chosen[count++] = nodes.zone(owner[other]);
            }
        }
        return quotas.permits(chosen, count, zone);
    }

    /** Returns true if transferring a slot to another zone affects which zones may own the partition's other slots. */
    boolean hasZoneRule() {
        return quotas.isConstraint();
    }

    /** Transfers a slot to another node. */
    void transfer(int slot, int to) {
        int from = owner[slot];
        int last = slots[from][--assignedCount[from]];
        slots[from][indexInOwner[slot]] = last;
        indexInOwner[last] = indexInOwner[slot];
        load[from]--;
        assign(slot, to);
    }

    private void assign(int slot, int node) {
        if (assignedCount[node] == slots[node].length) {
            slots[node] = Arrays.copyOf(slots[node], 2 * assignedCount[node]);
        }
        owner[slot] = node;
        indexInOwner[slot] = assignedCount[node];
        slots[node][assignedCount[node]++] = slot;
        load[node]++;
    }

    /** Returns the change in a node's penalty if it had one slot fewer. */
    long penaltyChangeOnRemove(int node) {
        return penalty(node, load[node] - 1) - penalty(node, load[node]);
    }

    /** Returns the change in a node's penalty if it had one slot more. */
    long penaltyChangeOnAdd(int node) {
        return penalty(node, load[node] + 1) - penalty(node, load[node]);
    }

    private long penalty(int node, int slotCount) {
        return PENALTY_PER_SLOT
                * (Math.max(0, shares.min(node) - slotCount) + Math.max(0, slotCount - shares.max(node)));
    }
}
