package io.whorl.core.ring.placement;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * The number of slots that each node should own for one N: its fair share, rounded down or up.
 *
 * <p>With Q partitions, fair shares are proportional to the weights, subject to these limits:
 * <ul>
 *   <li>A node owns at most one slot of each partition, so its share is at most Q.
 *   <li>A zone's share is between Q times the minimum and Q times the maximum of its {@link ZoneQuotas quota}. A zone
 *       whose weight would give it more or less gets that limit, divided among its nodes by weight.
 * </ul>
 *
 * <p>The nodes that no limit affects divide the remaining slots by weight. All arithmetic is exact integer arithmetic.
 * A share never shrinks as N grows, which the nested sets of {@link PrimaryRanks} require.
 */
final class FairShares {
    private final PlacementNodes nodes;
    private final int partitions;
    /** A node's exact share is its numerator divided by its denominator. */
    private final long[] numerators;

    private final long[] denominators;
    private final int[] min;
    private final int[] max;

    /**
     * Computes the shares.
     *
     * @param nodes the nodes that share the slots
     * @param quotas the zones' quotas for N
     * @param partitions Q
     */
    FairShares(PlacementNodes nodes, ZoneQuotas quotas, int partitions) {
        this.nodes = nodes;
        this.partitions = partitions;
        this.numerators = new long[nodes.count()];
        this.denominators = new long[nodes.count()];
        this.min = new int[nodes.count()];
        this.max = new int[nodes.count()];
        divideAmongZones(quotas);
        for (int node = 0; node < nodes.count(); node++) {
            long denominator = denominators[node];
            min[node] = Math.toIntExact(numerators[node] / denominator);
            max[node] = Math.toIntExact((numerators[node] + denominator - 1) / denominator);
        }
    }

    /** Returns the node's fair share, rounded down. */
    int min(int node) {
        return min[node];
    }

    /** Returns the node's fair share, rounded up. */
    int max(int node) {
        return max[node];
    }

    /**
     * Divides the slots as if the zones had no limits, fixes some of the zones that violate one at that limit, and
     * repeats this for the rest. If the excess of all zones is larger than their shortfall, the remaining shares can only
     * grow, so the zones above their limit are final. Otherwise those below it are.
     */
    private void divideAmongZones(ZoneQuotas quotas) {
        boolean[] fixed = new boolean[nodes.zoneCount()];
        long slots = (long) quotas.replicas() * partitions;
        for (boolean changed = true; changed; ) {
            long denominator = divide(slots, node -> !fixed[nodes.zone(node)]);
            long[] excess = new long[fixed.length];
            for (int node = 0; node < nodes.count(); node++) {
                excess[nodes.zone(node)] += numerators[node];
            }
            for (int zone = 0; zone < fixed.length; zone++) {
                long above = excess[zone] - denominator * partitions * quotas.max(zone);
                long below = excess[zone] - denominator * partitions * quotas.min(zone);
                excess[zone] = fixed[zone] ? 0 : Math.max(0, above) + Math.min(0, below);
            }
            boolean lowers = Arrays.stream(excess).sum() > 0;
            changed = false;
            for (int zone = 0; zone < fixed.length; zone++) {
                if (lowers ? excess[zone] > 0 : excess[zone] < 0) {
                    long limit = (long) partitions * (lowers ? quotas.max(zone) : quotas.min(zone));
                    int fixedZone = zone;
                    divide(limit, node -> nodes.zone(node) == fixedZone);
                    slots -= limit;
                    fixed[zone] = true;
                    changed = true;
                }
            }
        }
    }

    /** Divides slots among some nodes by weight, at most Q for each. Returns the common denominator of their shares. */
    private long divide(long slots, IntPredicate takesPart) {
        long remaining = slots;
        long weight = 0;
        for (int node = 0; node < nodes.count(); node++) {
            weight += takesPart.test(node) ? nodes.weight(node) : 0;
        }
        boolean[] full = new boolean[nodes.count()];
        for (boolean changed = true; changed; ) {
            changed = false;
            for (int node = 0; node < full.length; node++) {
                if (!full[node] && takesPart.test(node) && nodes.weight(node) * remaining > partitions * weight) {
                    full[node] = true;
                    remaining -= partitions;
                    weight -= nodes.weight(node);
                    changed = true;
                }
            }
        }
        for (int node = 0; node < full.length; node++) {
            if (takesPart.test(node)) {
                numerators[node] = full[node] ? partitions * weight : nodes.weight(node) * remaining;
                denominators[node] = weight;
            }
        }
        return weight;
    }
}
