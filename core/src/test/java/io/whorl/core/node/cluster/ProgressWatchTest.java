package io.whorl.core.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A handover that seems to have stalled gives up last copies. */
class ProgressWatchTest {
    private final ClusterState stable =
            ClusterState.bootstrap(new ClusterId(1), "test", List.of(member(1), member(2)), 4, List.of());
    private final ProgressWatch watch = new ProgressWatch(0);

    @Test
    void a_new_epoch_is_progress_and_a_new_ring_begins_a_new_wave() {
        watch.update(stable, true, 10);
        watch.update(stable, true, 20);
        assertThat(watch.stalledNanos(25)).isEqualTo(15);

        ClusterState withBucket = stable.after(new ClusterChange.CreateBucket("b", BucketOptions.defaults()))
                .state();
        watch.update(withBucket, false, 30);
        assertThat(watch.stalledNanos(35)).isEqualTo(5);
        assertThat(watch.ringAgeNanos(35)).isEqualTo(25);

        ClusterState grown = stable.after(new ClusterChange.Admit(member(3), Optional.empty()))
                .state();
        watch.update(
                grown.after(new ClusterChange.Admit(member(4), Optional.empty()))
                        .state(),
                false,
                40);
        assertThat(watch.ringAgeNanos(45)).isEqualTo(5);
    }

    @Test
    void a_long_move_is_progress_only_while_all_members_respond() {
        ClusterState moving = stable;
        for (ClusterChange change : List.of(
                new ClusterChange.CreateBucket("b", BucketOptions.defaults()),
                new ClusterChange.Admit(member(3), Optional.empty()),
                new ClusterChange.BeginMoves(member(3).id(), 1))) {
            moving = moving.after(change).state();
        }
        watch.update(moving, true, 10);
        watch.update(moving, true, 20);
        watch.update(moving, false, 30);

        assertThat(watch.stalledNanos(35)).isEqualTo(15);
    }

    private static Member member(int number) {
        return Member.of(new NodeId(number), new Address("n" + number, 1));
    }
}
