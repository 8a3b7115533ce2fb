package io.whorl.core.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.WorldNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReplicaRosterTest extends OnePartitionFixture {

    @Test
    void an_open_replica_adopts_the_changed_options_of_its_bucket() {
        WorldNode node = startWithValue();

        apply(new ClusterChange.ChangeBucket(
                "b0", BucketOptions.builder().expireAfter(Duration.ofDays(1)).build()));
        inform(node);

        assertThat(replica(node).bucket().options().expireAfter()).contains(Duration.ofDays(1));
    }

    @Test
    void a_replica_applies_the_retirement_that_it_has_reported_for_when_it_is_opened() {
        WorldNode node = startWithValue();
        freeze();
        long number = state.epoch();
        apply(new ClusterChange.RetireIncarnations(number));
        inform(node);
        // This leaves the disk as a crash does between storing the state and applying it.
        replica(node).maintenance().retirementReport(number, incarnation -> false);

        restart(node);

        assertThat(replica(node).seen().retiredThrough()).isEqualTo(number);
    }

    private WorldNode startWithValue() {
        start(3, BucketOptions.defaults());
        nodes.get(0).put(bucket, "k", "v");
        deliverOnly();
        return nodes.get(0);
    }

    private void restart(WorldNode node) {
        node.kill();
        node.start();
        world.run(1_000);
    }
}
