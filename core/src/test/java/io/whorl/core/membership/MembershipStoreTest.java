package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.Envelope;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests when a database belongs to a former member. An ephemeral node sets such a database aside. */
class MembershipStoreTest {
    private final TestWorld world = new TestWorld(1);
    private final WorldNode first = world.cluster(3).get(0);

    @Test
    void the_membership_ends_with_the_removal_and_not_with_the_start_of_a_leave() {
        first.bucket("b", BucketOptions.defaults());
        MembershipStore store = new MembershipStore(first.storage);
        ClusterState leaving =
                state().after(new ClusterChange.Leave(first.id())).state();
        ClusterState removed =
                leaving.after(new ClusterChange.Remove(first.id())).state();

        store.save(leaving);
        assertThat(store.stateAfterMembership()).isEmpty();

        store.save(removed);
        assertThat(store.stateAfterMembership()).contains(removed);
    }

    @Test
    void an_ephemeral_node_that_has_missed_its_admission_stores_its_removal_but_no_other_state_without_it() {
        WorldNode joiner = world.node(3).contacts(first);
        joiner.options = config -> config.with(NodeOptions.EPHEMERAL, true);
        world.loses = message -> message.from() == joiner;
        joiner.start();
        world.run(100);
        MembershipStore store = new MembershipStore(joiner.storage);
        ClusterState removed = state().after(
                        new ClusterChange.Admit(Member.of(joiner.id(), joiner.address), Optional.empty()))
                .state()
                .after(new ClusterChange.Remove(joiner.id()))
                .state();

        for (ClusterState update : List.of(state(), removed)) {
            assertThat(store.hasState()).isFalse();
            joiner.receive(first, new Envelope(0, update.epoch(), new ClusterMessage.StateUpdate(update)));
            world.run(100);
        }

        assertThat(store.stateAfterMembership()).contains(removed);
    }

    private ClusterState state() {
        return first.node.state().orElseThrow();
    }
}
