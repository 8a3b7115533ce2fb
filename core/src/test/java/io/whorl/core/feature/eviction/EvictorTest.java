package io.whorl.core.feature.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.state.ClusterChange.ChangeBucket;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import org.junit.jupiter.api.Test;

class EvictorTest {
    private final TestWorld world = new TestWorld(1);

    @Test
    void a_new_bound_counts_the_values_that_are_already_stored() {
        WorldNode node = world.cluster(3).get(0);
        BucketDefinition bucket = node.bucket("b", BucketOptions.defaults());
        world.run(500);
        for (int i = 0; i < 100; i++) {
            assertThat(node.put(bucket, "k" + i, "x".repeat(20_000)).failure).isNull();
        }

        node.change(
                new ChangeBucket("b", BucketOptions.builder().maxBytes(1 << 20).build()));
        world.run(5_000);

        assertThat(node.values(bucket, "k0", 3).size()).isZero();
        assertThat(node.values(bucket, "k99", 3).size()).isOne();
    }
}
