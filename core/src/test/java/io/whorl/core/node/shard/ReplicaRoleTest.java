package io.whorl.core.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.repair.ReplicaPeers;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The slot of the first node moves to the fourth. */
class ReplicaRoleTest extends OnePartitionFixture {
    private ClusterState initial;
    private ClusterState leaving;

    @BeforeEach
    void begin() {
        start(4, BucketOptions.defaults());
        deliverOnly();
        initial = state;
        leaving = state.after(new ClusterChange.Leave(id(0))).state();
        beginLeave();
    }

    private NodeId id(int rank) {
        return nodes.get(rank).id();
    }

    private ReplicaPeers peers(int rank, ClusterState before) {
        return ReplicaRole.of(id(rank), before, state, bucket, 0).peers();
    }

    @Test
    void the_log_is_kept_for_a_new_owner_which_pulls_only_from_the_old_one() {
        assertThat(peers(1, leaving).replicaNodes()).containsExactlyInAnyOrder(id(0), id(2), id(3));
        assertThat(peers(3, leaving).sources()).containsExactly(id(0));
    }

    @Test
    void a_former_replica_is_a_source_but_pulls_nothing() {
        finishMove();

        assertThat(peers(0, state).sources()).isEmpty();
        assertThat(peers(3, state).sources()).containsExactlyInAnyOrder(id(0), id(1), id(2));
        assertThat(peers(3, state).replicaNodes()).containsExactlyInAnyOrder(id(1), id(2));
    }

    @Test
    void a_new_owner_may_have_lost_what_it_reported_and_after_skipped_epochs_so_may_every_peer() {
        assertThat(peers(1, state).rejoined()).isEmpty();
        assertThat(peers(1, leaving).rejoined()).containsExactly(id(3));
        assertThat(peers(1, initial).rejoined()).containsExactlyInAnyOrder(id(0), id(2), id(3));
    }

    @Test
    void an_erased_replica_serves_no_read_that_has_begun_on_another_thread() {
        WorldNode owner = nodes.get(0);
        Replica replica = replica(owner);
        replica.write(KEY, PUT, 1);
        assertThat(replica.store().lockFreeReader().read(KEY, true)).isNotNull();
        finishMove();
        apply(new ClusterChange.ReplicasDropped(
                owner.id(), List.of(new ClusterChange.DroppedPartition(0, slotsEpoch()))));
        inform(owner);

        assertThat(owner.storage.entries(Space.RECORDS)).isEmpty();
        assertThat(replica.store().lockFreeReader().read(KEY, true)).isNull();
    }

    @Test
    void the_response_to_a_pull_from_before_a_slot_change_is_discarded() {
        WorldNode source = nodes.get(1);
        WorldNode receiver = nodes.get(2);
        replica(source).write(KEY, PUT, 1);
        deliverOnly(RepairMessage.class, TransferMessage.class);
        world.holds = message -> message.is(TransferMessage.PullResponse.class);
        world.until(() -> world.held.stream().anyMatch(message -> message.to() == receiver));
        for (ClusterState next : List.of(leaving, state)) {
            send(receiver, new ClusterMessage.StateUpdate(next));
        }
        world.release();
        world.run(1);

        assertThat(replica(receiver).seen()).isEqualTo(NO_DOTS);
    }
}
