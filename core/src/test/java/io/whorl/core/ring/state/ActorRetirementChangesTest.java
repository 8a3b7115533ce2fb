package io.whorl.core.ring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.ring.state.ClusterChange.ChangeApplication;
import io.whorl.core.ring.state.ClusterChange.ChangeRejected;
import io.whorl.core.ring.state.ClusterChange.ChangeVerdict;
import io.whorl.core.ring.state.codec.ChangeCodec;
import io.whorl.core.ring.state.codec.ClusterStateCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests that incarnations are frozen and then retired or unfrozen, and never if the surveyed nodes differ from the
 * members.
 */
class ActorRetirementChangesTest {
    private final ClusterState initial =
            ClusterState.bootstrap(new ClusterId(7), "shop", members(1, 2, 3), 8, List.of());
    private final List<NodeId> all = initial.members().stream().map(Member::id).toList();

    @Test
    void incarnations_are_frozen_in_one_epoch_and_retired_in_another_under_the_number_of_the_first() {
        ClusterState frozen = apply(initial, new ClusterChange.FreezeIncarnations(List.of(9L, 5L), all));
        assertThat(frozen.retirement().freeze().orElseThrow().number()).isEqualTo(frozen.epoch());
        assertThat(frozen.retirement().latestNumber()).isEqualTo(frozen.epoch());
        assertThat(frozen.retirement().numberOf(5)).isEqualTo(frozen.epoch());
        assertThat(frozen.retirement().retired().retirementOf(5)).isZero();

        ClusterState retired = apply(frozen, new ClusterChange.RetireIncarnations(frozen.epoch()));
        assertThat(retired.retirement().freeze()).isEmpty();
        assertThat(retired.retirement().retired().retirementOf(5)).isEqualTo(frozen.epoch());
        assertThat(retired.retirement().retired().latestNumber()).isEqualTo(frozen.epoch());
        assertThat(ClusterStateCodec.decode(ClusterStateCodec.encode(frozen))).isEqualTo(frozen);
        assertThat(ClusterStateCodec.decode(ClusterStateCodec.encode(retired))).isEqualTo(retired);
    }

    @Test
    void repeated_changes_have_no_further_effect() {
        ClusterState frozen = apply(initial, new ClusterChange.FreezeIncarnations(List.of(5L), all));
        assertThat(verdictOf(frozen, new ClusterChange.FreezeIncarnations(List.of(5L), all)))
                .isEqualTo(ClusterChange.ALREADY_APPLIED);
        assertThat(verdictOf(frozen, new ClusterChange.FreezeIncarnations(List.of(6L), all)))
                .isInstanceOf(ChangeRejected.class);
        assertThat(verdictOf(initial, new ClusterChange.RetireIncarnations(1)))
                .isEqualTo(ClusterChange.ALREADY_APPLIED);
        assertThat(verdictOf(initial, new ClusterChange.LiftFreeze(1))).isEqualTo(ClusterChange.ALREADY_APPLIED);
        ClusterState retired = apply(frozen, new ClusterChange.RetireIncarnations(frozen.epoch()));
        assertThat(verdictOf(retired, new ClusterChange.RetireIncarnations(frozen.epoch())))
                .isEqualTo(ClusterChange.ALREADY_APPLIED);
        assertThat(verdictOf(retired, new ClusterChange.FreezeIncarnations(List.of(5L), all)))
                .isEqualTo(ClusterChange.ALREADY_APPLIED);
    }

    @Test
    void a_lifted_freeze_cannot_be_retired() {
        ClusterState frozen = apply(initial, new ClusterChange.FreezeIncarnations(List.of(5L), all));
        ClusterState lifted = apply(frozen, new ClusterChange.LiftFreeze(frozen.epoch()));
        assertThat(verdictOf(lifted, new ClusterChange.RetireIncarnations(frozen.epoch())))
                .isEqualTo(ClusterChange.ALREADY_APPLIED);
        assertThat(lifted.retirement()).isEqualTo(RetirementState.NONE);
    }

    @Test
    void rejects_a_freeze_or_retirement_if_the_members_differ_from_the_surveyed_nodes() {
        assertThat(verdictOf(initial, new ClusterChange.FreezeIncarnations(List.of(5L), all.subList(0, 2))))
                .isInstanceOf(ChangeRejected.class);
        ClusterState frozen = apply(initial, new ClusterChange.FreezeIncarnations(List.of(5L), all));
        ClusterStateDraft joined = new ClusterStateDraft(frozen);
        joined.apply(new ClusterChange.Admit(members(4).get(0), Optional.empty()));
        assertThat(joined.apply(new ClusterChange.RetireIncarnations(frozen.epoch())))
                .isInstanceOf(ChangeRejected.class);
        assertThat(joined.build().retirement()).as("the freeze is lifted").isEqualTo(RetirementState.NONE);
    }

    @Test
    void the_changes_round_trip_through_their_encoding() {
        for (ClusterChange change : List.of(
                new ClusterChange.FreezeIncarnations(List.of(5L, -1L), all),
                new ClusterChange.RetireIncarnations(12),
                new ClusterChange.LiftFreeze(300))) {
            assertThat(ChangeCodec.decode(ChangeCodec.encode(change))).isEqualTo(change);
        }
    }

    @Test
    void a_late_decision_about_one_freeze_does_not_apply_to_the_next() {
        ClusterState first = apply(initial, new ClusterChange.FreezeIncarnations(List.of(5L), all));
        ClusterChange lift = new ClusterChange.LiftFreeze(first.epoch());
        ClusterState second = apply(apply(first, lift), new ClusterChange.FreezeIncarnations(List.of(6L), all));

        assertThat(verdictOf(second, new ClusterChange.RetireIncarnations(first.epoch())))
                .isEqualTo(ClusterChange.ALREADY_APPLIED);
        assertThat(verdictOf(second, lift)).isEqualTo(ClusterChange.ALREADY_APPLIED);
    }

    private static ChangeVerdict verdictOf(ClusterState state, ClusterChange change) {
        return state.after(change).verdict();
    }

    private static ClusterState apply(ClusterState state, ClusterChange change) {
        ChangeApplication result = state.after(change);
        assertThat(result.verdict()).isEqualTo(ClusterChange.APPLIED);
        return result.state();
    }

    private static List<Member> members(int... numbers) {
        List<Member> members = new ArrayList<>();
        for (int number : numbers) {
            members.add(Member.of(new NodeId(number), new Address("n" + number, 1)));
        }
        return members;
    }
}
