package io.whorl.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.Failure.FailureType;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import org.junit.jupiter.api.Test;

class ChangeSubmitterTest {
    @Test
    void the_wait_for_the_cluster_lane_counts_toward_the_timeout() {
        TestWorld world = new TestWorld(4);
        WorldNode node = world.cluster(3).get(0);
        world.loses = message -> true;
        long start = world.now();

        node.clusterTaskNanos = WorldNode.TIMEOUT / 2;
        RecordingCallback<?> creation = node.createBucket("b", BucketOptions.defaults());
        node.clusterTaskNanos = 0;
        world.until(creation::isDone);

        assertThat(creation.failure.kind()).isEqualTo(FailureType.TIMED_OUT);
        assertThat(world.now() - start).isLessThan(WorldNode.TIMEOUT + 100 * TestWorld.MILLISECOND);
    }
}
