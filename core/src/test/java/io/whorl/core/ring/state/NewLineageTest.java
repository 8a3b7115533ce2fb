package io.whorl.core.ring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange.ChangeRejected;
import io.whorl.core.ring.state.codec.ClusterStateCodec;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class NewLineageTest {
    private static final int CASES = 200;

    @Test
    void survivors_keep_their_slots_and_all_other_members_are_removed() {
        for (int seed = 0; seed < CASES; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            ClusterState before = state(random);
            List<NodeId> survivors = before.members().stream()
                    .map(Member::id)
                    .filter(id -> random.nextInt(3) > 0)
                    .toList();
            if (survivors.isEmpty()) {
                continue;
            }
            ClusterState after = NewLineage.after(before, survivors, 77).orElseThrow();

            assertThat(ClusterStateCodec.decode(ClusterStateCodec.encode(after)))
                    .isEqualTo(after);
            assertThat(after.lineage()).isEqualTo(77);
            assertThat(after.epoch()).isEqualTo(before.epoch() + NewLineage.EPOCH_GAP);
            assertThat(survivors).containsAll(after.voters());
            assertThat(after.members().stream()
                            .filter(member -> member.status() == Member.MembershipStatus.ACTIVE)
                            .map(Member::id))
                    .isEqualTo(survivors);
            for (Member member : before.members()) {
                assertThat(after.removed().contains(member.id())).isEqualTo(!survivors.contains(member.id()));
            }
            for (BucketDefinition bucket : before.buckets()) {
                for (int partition = 0; partition < before.ring().partitions(); partition++) {
                    List<NodeId> remaining =
                            new ArrayList<>(before.slots(bucket, partition).readers());
                    remaining.retainAll(survivors);
                    assertThat(after.slots(bucket, partition).readers()).containsExactlyInAnyOrderElementsOf(remaining);
                    assertThat(after.layout().slotChangeEpoch(partition)).isEqualTo(after.epoch());
                }
            }
            ChangePlan plan = ChangePlan.of(after, List.of(new ClusterChange.Leave(new NodeId(-1))));
            assertThat(plan.verdict()).isInstanceOf(ChangeRejected.class);
        }
    }

    @Test
    void a_new_lineage_needs_an_active_survivor() {
        ClusterState state = state(new SplittableRandom(1));
        NodeId first = state.members().get(0).id();
        ClusterState leaving = state.after(new ClusterChange.Leave(first)).state();
        assertThat(NewLineage.after(leaving, List.of(first), 77)).isEmpty();
        assertThat(NewLineage.after(state, List.of(), 77)).isEmpty();
    }

    @Test
    void a_new_lineage_keeps_the_former_replicas_of_its_survivors() {
        TestWorld world = new TestWorld(1);
        WorldNode first = world.cluster(3).get(0);
        first.bucket("b", BucketOptions.defaults());
        world.node(3).contacts(first).start();
        world.until(() ->
                !first.node.state().orElseThrow().layout().formerReplicas().isEmpty());
        ClusterState before = first.node.state().orElseThrow();

        ClusterState after = NewLineage.after(before, before.memberIds(), 77).orElseThrow();

        assertThat(after.layout().formerReplicas()).isEqualTo(before.layout().formerReplicas());
    }

    private static ClusterState state(SplittableRandom random) {
        List<Member> members = new ArrayList<>();
        for (int i = random.nextInt(2, 8); i > 0; i--) {
            members.add(Member.of(new NodeId(random.nextLong() | 1), new Address("n" + i, 7701)));
        }
        return ClusterState.bootstrap(
                new ClusterId(7),
                "line",
                members,
                16,
                List.of(new BucketDefinition(
                        1,
                        "b",
                        BucketOptions.builder().replicas(random.nextInt(1, 5)).build())));
    }
}
