package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that nodes report the loss of a write that only the new replica node had, although the former replica still
 * exists.
 */
class DataLossAfterMoveTest {
    private final TestWorld world = new TestWorld(23);
    private final List<WorldNode> nodes = new ArrayList<>();

    @Test
    void the_removal_of_the_only_replica_is_reported_while_a_former_replica_still_exists() {
        for (int i = 0; i < 3; i++) {
            nodes.add(world.node(i));
        }
        world.cluster(nodes.size());
        BucketDefinition bucket = nodes.get(0)
                .bucket("single", BucketOptions.builder().replicas(1).build());
        world.run(3_000);
        world.loses = ScriptedEpochs.PROGRESS;
        ScriptedEpochs epochs = new ScriptedEpochs(world, nodes);
        ClusterState before = nodes.get(0).node.state().orElseThrow();
        Member leaving = before.members().get(0);
        ClusterState moving =
                before.after(new ClusterChange.Leave(leaving.id())).state();
        for (Member driver : before.members()) {
            moving = moving.after(new ClusterChange.BeginMoves(
                            driver.id(), before.ring().partitions()))
                    .state();
        }
        Move move = moving.layout().moves().stream()
                .filter(candidate -> candidate.rank() == 0)
                .findFirst()
                .orElseThrow();
        ClusterState moved = moving.after(new ClusterChange.FinishMoves(
                        List.of(new ClusterChange.MoveId(move.partition(), move.startEpoch()))))
                .state();
        epochs.deliverStateToAll(moved);
        WorldNode incoming = epochs.node(move.incoming().orElseThrow());
        incoming.put(bucket, epochs.keyOf(move.partition()), "written after the move");
        WorldNode outgoing = epochs.node(leaving.id());
        assertThat(outgoing.node.state().orElseThrow().layout().formerReplicas())
                .isNotEmpty();
        long partitionsOfIncoming = IntStream.range(0, moved.ring().partitions())
                .filter(partition -> moved.slots(bucket, partition).isReader(incoming.id()))
                .count();

        epochs.deliverStateToAll(
                moved.after(new ClusterChange.Remove(incoming.id())).state());

        assertThat(outgoing.node.monitor().dataLosses()).singleElement().satisfies(loss -> {
            assertThat(loss.holders()).containsExactly(incoming.id().toString());
            assertThat(loss.partitions())
                    .as("the moved partition is among them")
                    .isEqualTo(partitionsOfIncoming);
        });
    }
}
