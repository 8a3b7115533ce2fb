package io.whorl.core.feature.index;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.state.ClusterState;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the values in which a lane's builds of indexes find no term, and logs the counts when the builds have ended. */
final class MissedValuesWarning {
    private static final Logger LOG = LoggerFactory.getLogger(MissedValuesWarning.class);

    /** By bucket and index number. */
    private final Map<Long, Map<Long, Long>> missed = new TreeMap<>();

    void onMissed(long bucket, long index) {
        missed.computeIfAbsent(bucket, any -> new TreeMap<>()).merge(index, 1L, Long::sum);
    }

    void onBuildsEnded(ClusterState state) {
        missed.forEach((number, counts) -> state.bucket(number).ifPresent(bucket -> warn(bucket, counts)));
        missed.clear();
    }

    private static void warn(BucketDefinition bucket, Map<Long, Long> counts) {
        counts.forEach((number, count) -> bucket.index(number)
                .ifPresent(index -> LOG.warn(
                        "The build of the index on {} of bucket '{}' has found no term in {} of this lane's values, which"
                                + " queries will miss. Unless the field is optional, check its pointer and its type."
                                + " Index.countWithoutTerm and 'whorl index create' count the unexpired ones in the whole bucket",
                        index.field(),
                        bucket.name(),
                        count)));
    }
}
