package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeySlotsCacheTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void partitions_with_the_same_preference_list_differ_while_they_move_one_by_one(boolean resizes) {
        TestWorld world = new TestWorld(1);
        List<WorldNode> nodes = world.cluster(2);
        BucketDefinition bucket =
                nodes.get(0).bucket("b", BucketOptions.builder().replicas(1).build());
        ClusterChange cause = resizes
                ? new ClusterChange.ChangeBucket(
                        "b", BucketOptions.builder().replicas(2).build())
                : new ClusterChange.Leave(nodes.get(0).id());
        ClusterState moving = nodes.get(0)
                .node
                .state()
                .orElseThrow()
                .after(cause)
                .state()
                .after(new ClusterChange.BeginMoves(nodes.get(1).id(), 1))
                .state();
        Move move = moving.layout().moves().get(0);
        ClusterState moved = moving.after(new ClusterChange.FinishMoves(
                        List.of(new ClusterChange.MoveId(move.partition(), move.startEpoch()))))
                .state();

        for (ClusterState state : List.of(moving, moved)) {
            KeySlotsCache cache = new KeySlotsCache(state, "", false);
            BucketDefinition current = state.bucket(bucket.number()).orElseThrow();
            for (int partition = 0; partition < state.ring().partitions(); partition++) {
                assertThat(cache.get(new ReplicaId(bucket.number(), partition), current)
                                .slots())
                        .isEqualTo(state.slots(current, partition));
            }
        }
    }
}
