package io.whorl.core.ring.placement;

import java.util.Arrays;

/**
 * Finds and applies the augmenting paths that reduce the total cost of a {@link SlotAssignment} the most. A path is a
 * chain of transfers: node a passes a slot to node b, b passes another slot to c, and so on.
 *
 * <p>Each call of {@link #improve} is one phase of the primal-dual method (Ahuja, Magnanti and Orlin, section 9.8). It
 * computes the shortest distance to every node, and then applies every shortest path that a depth-first search finds,
 * each as soon as it is found.
 *
 * <p>A distance is a cost, with the number of steps as a tie-breaker. No cycle therefore has length zero. A shortest
 * path also never uses a partition twice in a way that violates its zone constraint, because a shorter path would then
 * exist.
 */
final class AugmentingPaths {
    private final SlotAssignment assignment;
    private final PlacementNodes placementNodes;
    private final AssignmentCosts costs;
    private final int nodeCount;
    private final long seed;
    private final ShortestPaths distances;
    /** For each node, whether it is on the current path or is known to be a dead end. */
    private final boolean[] visited;
    /** For each node, the index of the slot that the search tries next. */
    private final int[] cursor;
    /** For each partition, whether the current path transfers one of its slots to another zone. */
    private final boolean[] crossed;
    /** The nodes sorted by distance, with ties in pseudo-random order. */
    private int[] byDistance;
    /** The amount by which each path of this phase changes the total cost; negative. */
    private long costChange;

    AugmentingPaths(SlotAssignment assignment, int partitions, long seed) {
        this.assignment = assignment;
        this.placementNodes = assignment.nodes;
        this.costs = assignment.costs;
        this.nodeCount = placementNodes.count();
        this.seed = seed;
        this.distances = new ShortestPaths(assignment);
        this.visited = new boolean[nodeCount];
        this.cursor = new int[nodeCount];
        this.crossed = new boolean[partitions];
    }

    /** Applies the paths that reduce the total cost the most. Returns false if no path reduces it. */
    boolean improve() {
        distances.compute();
        costChange = 0;
        for (int node = 0; node < nodeCount; node++) {
            costChange = Math.min(costChange, distances.cost(node) + assignment.penaltyChangeOnAdd(node));
        }
        if (costChange == 0) {
            return false;
        }
        byDistance = distances.order(seed);
        Arrays.fill(visited, false);
        Arrays.fill(cursor, 0);
        boolean improved = false;
        for (int start : byDistance) {
            while (!visited[start] && distances.isStart(start) && extend(start)) {
                improved = true;
            }
        }
        return improved;
    }

    /**
     * Tries to complete the path that has reached this node. Returns true if that succeeds; the transfers from this
     * node onward have then been applied.
     */
    private boolean extend(int node) {
        if (distances.cost(node) + assignment.penaltyChangeOnAdd(node) == costChange) {
            return true;
        }
        visited[node] = true;
        for (; cursor[node] < assignment.assignedCount(node); cursor[node]++) {
            if (extendBy(assignment.slot(node, cursor[node]))) {
                visited[node] = false;
                return true;
            }
        }
        return false;
    }

    private boolean extendBy(int slot) {
        int partition = slot / assignment.size;
        int[] listed = costs.listed(partition);
        for (int i = 0; i < listed.length; i++) {
            if (distances.isOnShortestPath(slot, costs.costOfListed(partition, i), listed[i])
                    && tryTransfer(slot, listed[i])) {
                return true;
            }
        }
        if (costs.defaultCost() == AssignmentCosts.FORBIDDEN) {
            return false;
        }
        long distance = distances.distanceVia(slot, costs.defaultCost());
        int first = distances.firstAt(byDistance, distance);
        int end = distances.firstAt(byDistance, distance + 1);
        int count = end - first;
        int offset = count == 0 ? 0 : (int) Math.floorMod(RendezvousHash.mix(seed ^ slot), (long) count);
        for (int i = 0; i < count; i++) {
            int to = byDistance[first + (i + offset) % count];
            if (!costs.isListed(partition, to) && tryTransfer(slot, to)) {
                return true;
            }
        }
        return false;
    }

    private boolean tryTransfer(int slot, int to) {
        if (visited[to] || !assignment.permits(slot, to)) {
            return false;
        }
        int partition = slot / assignment.size;
        boolean crosses =
                assignment.hasZoneRule() && placementNodes.zone(to) != placementNodes.zone(assignment.owner(slot));
        if (crosses && crossed[partition]) {
            return false;
        }
        crossed[partition] |= crosses;
        boolean applied = extend(to);
        crossed[partition] &= !crosses;
        if (applied) {
            assignment.transfer(slot, to);
        }
        return applied;
    }
}
