package io.whorl.core.ring.placement;

import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Completes the preference lists after the balanced ranks. The remaining nodes follow in rounds, each with the
 * highest-scoring node of every zone that has the fewest nodes in the list so far. The first N nodes are therefore spread
 * evenly for every N, and every zone has fallback nodes. Within a round, nodes are ordered by their rendezvous score.
 */
final class FallbackRanks {
    private static final int NO_NODE = -1;

    private final PlacementNodes nodes;

    FallbackRanks(PlacementNodes nodes) {
        this.nodes = nodes;
    }

    /** Returns the complete preference list that starts with the given nodes. */
    List<NodeId> listAfter(int[] first, int partition) {
        double[] scores = new double[nodes.count()];
        for (int node = 0; node < scores.length; node++) {
            scores[node] = nodes.score(partition, node, 0);
        }
        boolean[] isListed = new boolean[nodes.count()];
        int[] listedInZone = new int[nodes.zoneCount()];
        int length = Math.min(nodes.count(), Ring.MAX_LIST_LENGTH);
        List<NodeId> list = new ArrayList<>(length);
        for (int[] round = first; ; ) {
            for (int node : round) {
                list.add(nodes.id(node));
                isListed[node] = true;
                listedInZone[nodes.zone(node)]++;
            }
            if (list.size() == length) {
                return list;
            }
            int[] candidates = nodes.zoneCount() == 1 ? unlisted(isListed) : nextRound(isListed, listedInZone, scores);
            round = highestScoring(candidates, scores, list.size());
        }
    }

    private static int[] unlisted(boolean[] isListed) {
        int[] unlisted = new int[isListed.length];
        Arrays.setAll(unlisted, node -> isListed[node] ? NO_NODE : node);
        return unlisted;
    }

    /** Returns the highest-scoring unlisted node of each zone, or {@link #NO_NODE} for a zone that skips this round. */
    private int[] nextRound(boolean[] isListed, int[] listedInZone, double[] scores) {
        int fewest = Integer.MAX_VALUE;
        for (int zone = 0; zone < listedInZone.length; zone++) {
            if (listedInZone[zone] < nodes.zoneSize(zone)) {
                fewest = Math.min(fewest, listedInZone[zone]);
            }
        }
        int[] best = new int[listedInZone.length];
        Arrays.fill(best, NO_NODE);
        for (int node = 0; node < scores.length; node++) {
            int zone = nodes.zone(node);
            if (!isListed[node]
                    && listedInZone[zone] == fewest
                    && (best[zone] == NO_NODE || scores[node] > scores[best[zone]])) {
                best[zone] = node;
            }
        }
        return best;
    }

    /** Returns the highest-scoring candidates in descending order, limited to the remaining capacity of the list. */
    private static int[] highestScoring(int[] candidates, double[] scores, int listed) {
        int[] best = new int[Ring.MAX_LIST_LENGTH - listed];
        int count = 0;
        for (int node : candidates) {
            if (node == NO_NODE || best.length == 0) {
                continue;
            }
            if (count == best.length && scores[node] <= scores[best[count - 1]]) {
                continue;
            }
            int index = count < best.length ? count++ : count - 1;
            for (; index > 0 && scores[node] > scores[best[index - 1]]; index--) {
                best[index] = best[index - 1];
            }
            best[index] = node;
        }
        return Arrays.copyOf(best, count);
    }
}
