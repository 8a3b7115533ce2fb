package io.whorl.core.ring.placement;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Computes, for every node, the length of the shortest augmenting path that ends by transferring a slot to that node,
 * in the current state of a {@link SlotAssignment}.
 *
 * <p>A length is the change in cost, including the change in the first node's load penalty, with the number of steps as
 * a tie-breaker. Steps can have negative costs, so this is a label-correcting algorithm (Ahuja, Magnanti and Orlin,
 * section 5.4).
 *
 * <p>A slot can be transferred to almost every node at the same default cost. To avoid visiting every node for every
 * slot, only an offer that is the cheapest so far for a zone is made to all nodes of the zone. Other offers are made
 * only to the few nodes that could not accept the cheapest.
 */
final class ShortestPaths {
    /** A distance is encoded as the cost times this factor, plus the number of steps. */
    private static final long STEP = 1L << 16;

    private static final long INFINITY = Long.MAX_VALUE;

    private final SlotAssignment assignment;
    private final PlacementNodes placementNodes;
    private final AssignmentCosts costs;
    private final int nodeCount;
    private final int[][] nodesOfZone;
    private final long[] distance;
    private final ArrayDeque<Integer> queue = new ArrayDeque<>();
    private final boolean[] queued;

    /** For each zone, the cheapest default-cost offer made to all its nodes so far. */
    private final long[] zoneOffer;
    /** For each node, the cheapest default-cost offer that it could accept. */
    private final long[] nodeOffer;
    /** The maximum of the zone offers. */
    private long worstOffer;
    /** A superset of the nodes whose best offer is more expensive than their zone's. */
    private final int[] skipped;

    private final boolean[] isSkipped;
    private int skippedCount;

    ShortestPaths(SlotAssignment assignment) {
        this.assignment = assignment;
        this.placementNodes = assignment.nodes;
        this.costs = assignment.costs;
        this.nodeCount = placementNodes.count();
        this.nodesOfZone = new int[placementNodes.zoneCount()][];
        for (int zone = 0; zone < nodesOfZone.length; zone++) {
            int currentZone = zone;
            nodesOfZone[zone] = IntStream.range(0, nodeCount)
                    .filter(node -> placementNodes.zone(node) == currentZone)
                    .toArray();
        }
        this.distance = new long[nodeCount];
        this.queued = new boolean[nodeCount];
        this.zoneOffer = new long[nodesOfZone.length];
        this.nodeOffer = new long[nodeCount];
        this.skipped = new int[nodeCount];
        this.isSkipped = new boolean[nodeCount];
    }

    /** Recomputes all distances. */
    void compute() {
        Arrays.fill(zoneOffer, INFINITY);
        Arrays.fill(nodeOffer, INFINITY);
        Arrays.fill(isSkipped, false);
        worstOffer = INFINITY;
        skippedCount = 0;
        for (int node = 0; node < nodeCount; node++) {
            distance[node] = assignment.penaltyChangeOnRemove(node) * STEP;
        }
        for (int sign = -1; sign <= 1; sign++) {
            for (int node = 0; node < nodeCount; node++) {
                if (Long.signum(distance[node]) == sign) {
                    queue.add(node);
                    queued[node] = true;
                }
            }
        }
        while (!queue.isEmpty()) {
            int node = queue.remove();
            queued[node] = false;
            for (int i = 0; i < assignment.assignedCount(node); i++) {
                offer(assignment.slot(node, i));
            }
        }
    }

    /** Returns the cost component of a node's distance. */
    long cost(int node) {
        return Math.floorDiv(distance[node], STEP);
    }

    /** Returns true if the shortest path to a node starts at that node. */
    boolean isStart(int node) {
        return distance[node] == assignment.penaltyChangeOnRemove(node) * STEP;
    }

    /**
     * Returns the length of the shortest path to the slot's owner, extended by a transfer of the slot at the given
     * cost.
     */
    long distanceVia(int slot, int cost) {
        int owner = assignment.owner(slot);
        return distance[owner] + STEP * (cost - costs.cost(slot / assignment.size, owner)) + 1;
    }

    /** Returns true if transferring this slot can be the last step of a shortest path to {@code to}. */
    boolean isOnShortestPath(int slot, int cost, int to) {
        return distanceVia(slot, cost) == distance[to];
    }

    /** Returns the nodes sorted by distance. The seed breaks ties. */
    int[] order(long seed) {
        return IntStream.range(0, nodeCount)
                .boxed()
                .sorted(Comparator.comparingLong((Integer node) -> distance[node])
                        .thenComparingLong(node -> RendezvousHash.mix(seed ^ node))
                        .thenComparingInt(node -> node))
                .mapToInt(node -> node)
                .toArray();
    }

    /** Returns the first index in {@code order} whose node has at least the given distance. */
    int firstAt(int[] order, long minDistance) {
        int low = 0;
        int high = nodeCount;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (distance[order[middle]] < minDistance) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void offer(int slot) {
        int partition = slot / assignment.size;
        int[] listed = costs.listed(partition);
        for (int i = 0; i < listed.length; i++) {
            long offer = distanceVia(slot, costs.costOfListed(partition, i));
            if (offer < distance[listed[i]] && assignment.permits(slot, listed[i])) {
                relax(listed[i], offer);
            }
        }
        if (costs.defaultCost() != AssignmentCosts.FORBIDDEN) {
            offerToOthers(slot, distanceVia(slot, costs.defaultCost()));
        }
    }

    /**
     * Offers a slot at the default cost. The listed nodes are included, which is harmless because they have already had
     * a better offer for this slot.
     */
    private void offerToOthers(int slot, long offer) {
        if (offer < worstOffer) {
            worstOffer = Long.MIN_VALUE;
            for (int zone = 0; zone < zoneOffer.length; zone++) {
                if (offer < zoneOffer[zone] && assignment.permitsZone(slot, zone)) {
                    offerToZone(slot, zone, offer);
                }
                worstOffer = Math.max(worstOffer, zoneOffer[zone]);
            }
        }
        for (int i = skippedCount - 1; i >= 0; i--) {
            int node = skipped[i];
            if (offer < nodeOffer[node] && assignment.permits(slot, node)) {
                nodeOffer[node] = offer;
                relax(node, offer);
            }
            if (nodeOffer[node] <= zoneOffer[placementNodes.zone(node)]) {
                isSkipped[node] = false;
                skipped[i] = skipped[--skippedCount];
            }
        }
    }

    private void offerToZone(int slot, int zone, long offer) {
        zoneOffer[zone] = offer;
        for (int node : nodesOfZone[zone]) {
            if (!assignment.has(slot / assignment.size, node)) {
                nodeOffer[node] = offer;
                relax(node, offer);
            } else if (!isSkipped[node]) {
                isSkipped[node] = true;
                skipped[skippedCount++] = node;
            }
        }
    }

    /**
     * Lowers a node's distance if the new one is shorter. Paths with more steps than there are nodes cannot be
     * shortest, and are ignored.
     */
    private void relax(int node, long shorter) {
        if (shorter < distance[node] && Math.floorMod(shorter, STEP) <= Math.min(nodeCount, STEP - 1)) {
            distance[node] = shorter;
            if (!queued[node]) {
                queued[node] = true;
                queue.add(node);
            }
        }
    }
}
