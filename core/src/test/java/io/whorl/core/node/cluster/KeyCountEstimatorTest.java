package io.whorl.core.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.node.cluster.KeyCountEstimator.KeyCount;
import io.whorl.core.ring.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyCountEstimatorTest {
    private static final long BUCKET = 3;
    private static final NodeId LOST = new NodeId(1);
    private static final NodeId OTHER = new NodeId(2);

    private final KeyCountEstimator estimator = new KeyCountEstimator();

    @Test
    void gives_no_estimate_without_a_usable_report() {
        assertThat(estimator.estimate(BUCKET, 10, List.of(LOST))).isEmpty();
        estimator.record(OTHER, BUCKET, new KeyCount(20, 0));
        assertThat(estimator.estimate(BUCKET, 10, List.of(LOST))).isEmpty();
    }

    @Test
    void uses_the_report_of_a_replica_node() {
        estimator.record(LOST, BUCKET, new KeyCount(10, 2));
        assertThat(estimator.estimate(BUCKET, 10, List.of(LOST))).hasValue(2);
        estimator.record(LOST, BUCKET, new KeyCount(10, 0));
        assertThat(estimator.estimate(BUCKET, 10, List.of(LOST))).hasValue(0);
    }

    @Test
    void corrects_a_stale_report_with_the_counts_of_other_members() {
        estimator.record(LOST, BUCKET, new KeyCount(10, 0));
        estimator.record(OTHER, BUCKET, new KeyCount(20, 4_000));
        assertThat(estimator.estimate(BUCKET, 10, List.of(LOST))).hasValue(2_000);
    }

    @Test
    void never_rounds_a_positive_estimate_down_to_zero() {
        estimator.record(OTHER, BUCKET, new KeyCount(100, 1));
        assertThat(estimator.estimate(BUCKET, 3, List.of(LOST))).hasValue(1);
        assertThat(estimator.estimateTotal(BUCKET, 3)).isEqualTo(1);
        assertThat(estimator.estimateTotal(BUCKET + 1, 3)).isZero();
    }

    @Test
    void a_report_from_before_the_first_replica_does_not_show_that_nothing_is_lost() {
        estimator.record(LOST, BUCKET, new KeyCount(0, 0));

        assertThat(estimator.estimate(BUCKET, 10, List.of(LOST))).isEmpty();
    }
}
