package io.whorl.core.ring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.IndexField;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.RingFixtures;
import io.whorl.core.ring.TransactionBucket;
import io.whorl.core.ring.state.ClusterChange.ChangeApplication;
import io.whorl.core.ring.state.ClusterChange.ChangeBucket;
import io.whorl.core.ring.state.ClusterChange.ChangeVerdict;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BucketChangesTest {

    private static final BucketOptions REGISTERS =
            BucketOptions.builder().linearizable().build();

    private ClusterState state = ClusterState.bootstrap(
            new ClusterId(1), "test", RingFixtures.members(4, new SplittableRandom(1)), 1, List.of());

    @Test
    void a_bucket_needs_the_level_of_its_options() {
        assertThat(apply(new ClusterChange.CreateBucket("b", REGISTERS)))
                .asString()
                .contains("on every member");
    }

    @Test
    void a_bucket_keeps_its_kind_and_that_of_the_transactions_is_never_dropped() {
        long number = create(TransactionBucket.NAME, REGISTERS);
        create("b", REGISTERS);

        assertThat(apply(new ChangeBucket("b", replicas(3)))).asString().contains("cannot be changed");
        assertThat(apply(new ClusterChange.DropBucket(number))).asString().contains("cannot be dropped");
    }

    @Test
    void a_resize_counts_before_its_first_move_and_excludes_another() {
        create("b", replicas(1));
        apply(new ChangeBucket("b", replicas(3)));

        assertThat(state.layout().hasMovesLeft()).isTrue();
        assertThat(apply(new ChangeBucket("b", replicas(2)))).asString().contains("already being changed");
    }

    @Test
    void a_bucket_of_a_later_epoch_has_not_been_dropped() {
        long dropped = create("dropped", replicas(3));
        long kept = create("kept", replicas(3));
        apply(new ClusterChange.DropBucket(dropped));

        assertThat(List.of(dropped, kept, state.epoch() + 1))
                .filteredOn(state::wasDropped)
                .containsExactly(dropped);
        assertThat(apply(new ClusterChange.CreateIndex(dropped, IndexField.text("/a"))))
                .asString()
                .contains("was dropped");
    }

    @Test
    void two_indexes_never_share_a_number() {
        long bucket = create("b", replicas(3));
        ClusterStateDraft draft = new ClusterStateDraft(state);
        draft.apply(new ClusterChange.CreateIndex(bucket, IndexField.text("/a")));

        assertThat(draft.apply(new ClusterChange.CreateIndex(bucket, IndexField.text("/b"))))
                .isEqualTo(ClusterChange.RETRY_LATER);
    }

    @Test
    void a_shrinking_bucket_is_treated_apart_until_its_former_replica_is_dropped() {
        create("stable", replicas(2));
        create("shrinking", replicas(3));
        apply(new ChangeBucket("shrinking", replicas(2)));
        assertThat(BucketGroups.of(state)).hasSize(2);

        state.memberIds().forEach(node -> apply(new ClusterChange.BeginMoves(node, 1)));
        Move move = state.layout().moves().get(0);
        assertThat(state.affectedBuckets(move))
                .extracting(BucketDefinition::name)
                .containsExactly("shrinking");

        apply(new ClusterChange.FinishMoves(List.of(new ClusterChange.MoveId(0, move.startEpoch()))));
        assertThat(BucketGroups.of(state)).hasSize(2);

        apply(RingFixtures.dropped(state, move.outgoing().orElseThrow(), 0));
        assertThat(BucketGroups.of(state)).hasSize(1);
    }

    private static BucketOptions replicas(int count) {
        return BucketOptions.builder().replicas(count).build();
    }

    private long create(String name, BucketOptions options) {
        state = state.withLevel(ClusterLevel.LATEST);
        assertThat(apply(new ClusterChange.CreateBucket(name, options))).isEqualTo(ClusterChange.APPLIED);
        return state.epoch();
    }

    private ChangeVerdict apply(ClusterChange change) {
        ChangeApplication result = state.after(change);
        state = result.state();
        return result.verdict();
    }
}
