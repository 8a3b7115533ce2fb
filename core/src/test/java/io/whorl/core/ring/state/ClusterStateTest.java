package io.whorl.core.ring.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.Layout;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.ring.Ring;
import io.whorl.core.ring.RingFixtures;
import io.whorl.core.ring.VoterSelection;
import io.whorl.core.ring.placement.Placement;
import io.whorl.core.ring.state.ClusterChange.ChangeApplication;
import io.whorl.core.ring.state.ClusterChange.ChangeRejected;
import io.whorl.core.ring.state.codec.ClusterStateCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ClusterStateTest {
    private static final ClusterId ID = new ClusterId(42);
    private static final BucketOptions DEFAULTS = BucketOptions.defaults();
    private static final BucketOptions FIVE =
            BucketOptions.builder().replicas(5).build();

    private final List<Member> members = RingFixtures.members(3, new SplittableRandom(1));
    private final NodeId memberId = members.get(1).id();
    private final ClusterState initialState =
            ClusterState.bootstrap(ID, "shop", members, 16, List.of(new BucketDefinition(1, "carts", DEFAULTS)));

    @Test
    void bootstrap_creates_epoch_one_with_the_planned_ring_and_an_odd_number_of_voters() {
        assertThat(initialState.epoch()).isEqualTo(1);
        assertThat(initialState.id()).isEqualTo(ID);
        assertThat(initialState.name()).isEqualTo("shop");
        assertThat(initialState.ring()).isEqualTo(Placement.plan(members, 16, Optional.empty()));
        assertThat(initialState.voters()).isEqualTo(VoterSelection.choose(members, List.of()));
        assertThat(initialState.members()).containsExactlyInAnyOrderElementsOf(members);
    }

    @Test
    void the_order_of_the_members_does_not_matter() {
        List<Member> reversed = new ArrayList<>(members);
        Collections.reverse(reversed);
        ClusterState other =
                ClusterState.bootstrap(ID, "shop", reversed, 16, List.of(new BucketDefinition(1, "carts", DEFAULTS)));
        assertThat(other).isEqualTo(initialState).hasSameHashCodeAs(initialState);
        assertThat(ClusterStateCodec.encode(other)).isEqualTo(ClusterStateCodec.encode(initialState));
    }

    @Test
    void looks_up_members_and_buckets() {
        assertThat(initialState.member(memberId)).contains(members.get(1));
        assertThat(initialState.member(new NodeId(2))).isEmpty();
        assertThat(initialState.bucket("carts")).contains(new BucketDefinition(1, "carts", DEFAULTS));
        assertThat(initialState.bucket(1)).isEqualTo(initialState.bucket("carts"));
        assertThat(initialState.bucket("Carts")).isEmpty();
        assertThat(initialState.bucket(2)).isEmpty();
    }

    @Test
    void a_created_bucket_takes_the_next_epoch_as_its_number() {
        ClusterState second = initialState
                .after(new ClusterChange.CreateBucket("sessions", FIVE))
                .state();
        ClusterState third =
                second.after(new ClusterChange.CreateBucket("flags", DEFAULTS)).state();
        assertThat(second.epoch()).isEqualTo(2);
        assertThat(third.epoch()).isEqualTo(3);
        assertThat(third.buckets())
                .containsExactly(
                        new BucketDefinition(1, "carts", DEFAULTS),
                        new BucketDefinition(2, "sessions", FIVE),
                        new BucketDefinition(3, "flags", DEFAULTS));
        assertThat(third.ring()).isEqualTo(initialState.ring());
        assertThat(initialState.buckets()).hasSize(1);
    }

    @Test
    void creating_a_bucket_again_with_equal_options_changes_nothing() {
        ClusterState second = initialState
                .after(new ClusterChange.CreateBucket("sessions", FIVE))
                .state();
        assertThat(second.after(new ClusterChange.CreateBucket(
                                "sessions", BucketOptions.builder().replicas(5).build()))
                        .state())
                .isSameAs(second);
    }

    @Test
    void rejects_creating_a_bucket_again_with_different_options() {
        ChangeApplication result = initialState.after(new ClusterChange.CreateBucket("carts", FIVE));
        assertThat(result.state()).isSameAs(initialState);
        assertThat(result.verdict()).isInstanceOfSatisfying(ChangeRejected.class, rejection -> {
            assertThat(rejection.category()).isEqualTo(ClusterChange.RejectionCategory.MISMATCH);
            assertThat(rejection.reason()).contains("'carts'", "replicas is 3, but 5 was requested");
        });
    }

    @Test
    void rejects_an_invalid_bucket_name() {
        assertThat(initialState
                        .after(new ClusterChange.CreateBucket("a b", DEFAULTS))
                        .verdict())
                .isInstanceOfSatisfying(
                        ChangeRejected.class,
                        rejection ->
                                assertThat(rejection.category()).isEqualTo(ClusterChange.RejectionCategory.INVALID));
    }

    @Test
    void two_buckets_cannot_share_the_first_epoch() {
        assertThatThrownBy(() -> bootstrap(
                        "shop", new BucketDefinition(1, "a", DEFAULTS), new BucketDefinition(1, "b", DEFAULTS)))
                .hasMessageContaining("no two buckets may have the same number");
        assertThatThrownBy(() -> bootstrap(
                        "shop", new BucketDefinition(1, "a", DEFAULTS), new BucketDefinition(2, "b", DEFAULTS)))
                .hasMessageContaining("was created after epoch 1");
    }

    @Test
    void rejects_inconsistent_components() {
        Member nonMember = RingFixtures.members(1, new SplittableRandom(99)).get(0);
        Ring ring = initialState.ring();
        assertThatThrownBy(() -> bootstrap("a b")).hasMessageContaining("cluster name");
        assertThatThrownBy(() -> state(1, members, List.of(), List.of(nonMember.id()), ring))
                .hasMessageContaining("voter " + nonMember.id() + " is not a member");
        assertThatThrownBy(() -> ClusterState.bootstrap(ID, "shop", members, 10, List.of()))
                .hasMessageContaining("power of two");
        assertThatThrownBy(() -> ClusterState.bootstrap(ID, "shop", List.of(), 16, List.of()))
                .hasMessageContaining("at least one member");
        assertThatThrownBy(() -> state(0, members, List.of(), List.of(memberId), ring))
                .hasMessageContaining("at least 1, but was 0");
        assertThatThrownBy(() -> state(1, members, List.of(), List.of(), ring)).hasMessageContaining("voter");
        assertThatThrownBy(() -> state(1, members, List.of(), List.of(memberId, memberId), ring))
                .hasMessageContaining("voters");
        assertThatThrownBy(() -> state(1, members.subList(0, 2), List.of(), List.of(memberId), ring))
                .hasMessageContaining("owner in the ring");
        assertThatThrownBy(() -> state(
                        3,
                        members,
                        List.of(new BucketDefinition(1, "a", DEFAULTS), new BucketDefinition(2, "a", FIVE)),
                        List.of(memberId),
                        ring))
                .hasMessageContaining("no two buckets may have the same name");
    }

    private ClusterState bootstrap(String name, BucketDefinition... initial) {
        return ClusterState.bootstrap(ID, name, members, 16, List.of(initial));
    }

    private static ClusterState state(
            long epoch, List<Member> members, List<BucketDefinition> buckets, List<NodeId> voters, Ring ring) {
        return new ClusterState(
                ID,
                0,
                "shop",
                epoch,
                members,
                List.of(),
                buckets,
                Layout.stable(ring, 1),
                voters,
                RetirementState.NONE,
                ClusterLevel.FIRST,
                0);
    }
}
