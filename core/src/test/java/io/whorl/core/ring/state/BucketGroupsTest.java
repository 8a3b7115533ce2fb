package io.whorl.core.ring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class BucketGroupsTest {

    @Test
    void the_buckets_of_a_group_have_the_same_slots_in_every_epoch_of_a_resize() {
        TestWorld world = new TestWorld(1);
        WorldNode node = world.cluster(4).get(0);
        List<BucketOptions.Builder> options = List.of(
                quorums(3, 2, 2),
                quorums(3, 2, 2),
                quorums(3, 1, 2),
                quorums(3, 2, 1),
                quorums(2, 2, 2),
                quorums(4, 2, 2));
        for (int i = 0; i < options.size(); i++) {
            node.bucket("b" + i, options.get(i).build());
        }
        assertThat(BucketGroups.of(node.node.state().orElseThrow())).hasSize(5);

        node.change(new ClusterChange.ChangeBucket("b5", quorums(3, 2, 2).build()));

        world.until(() -> {
            ClusterState state = node.node.state().orElseThrow();
            BucketGroups.of(state).forEach(group -> assertSameSlots(state, group));
            return BucketGroups.of(state).size() == 4;
        });
    }

    private static BucketOptions.Builder quorums(int replicas, int read, int write) {
        return BucketOptions.builder().replicas(replicas).readQuorum(read).writeQuorum(write);
    }

    private static void assertSameSlots(ClusterState state, List<BucketDefinition> group) {
        for (BucketDefinition bucket : group.subList(1, group.size())) {
            for (int partition = 0; partition < state.ring().partitions(); partition++) {
                assertThat(state.slots(bucket, partition)).isEqualTo(state.slots(group.get(0), partition));
                assertThat(state.replicaNodes(bucket, partition))
                        .isEqualTo(state.replicaNodes(group.get(0), partition));
            }
        }
    }
}
