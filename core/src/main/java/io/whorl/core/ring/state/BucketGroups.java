package io.whorl.core.ring.state;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Layout;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Groups the buckets that have the same slots in every partition. Most buckets share their N, R and W, so whatever depends only on
 * the slots is computed once for a group, with its first bucket.
 */
public final class BucketGroups {

    /** @param bucket the bucket's number if the layout treats it apart from the others, otherwise 0 */
    private record SlotShape(int replicas, int readQuorum, int writeQuorum, boolean linearizable, long bucket) {}

    private BucketGroups() {}

    /** Returns the groups of all buckets of a state. No group is empty, or mixes registers with other buckets. */
    public static List<List<BucketDefinition>> of(ClusterState state) {
        Layout layout = state.layout();
        Set<Long> named = new TreeSet<>();
        layout.resizes().forEach(resize -> named.add(resize.bucket()));
        layout.moves().forEach(move -> named.add(move.bucket()));
        layout.formerReplicas().forEach(former -> named.add(former.bucket()));
        Map<SlotShape, List<BucketDefinition>> groups = new LinkedHashMap<>();
        for (BucketDefinition bucket : state.buckets()) {
            BucketOptions options = bucket.options();
            SlotShape shape = new SlotShape(
                    options.replicas(),
                    options.readQuorum(),
                    options.writeQuorum(),
                    options.linearizable(),
                    named.contains(bucket.number()) ? bucket.number() : 0);
            groups.computeIfAbsent(shape, absent -> new ArrayList<>()).add(bucket);
        }
        return List.copyOf(groups.values());
    }
}
