package io.whorl.core.feature.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.OrderMessage.SubtotalClaim;
import io.whorl.core.message.OrderMessage.SubtotalGrant;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.Record;
import io.whorl.core.version.Subtotal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubtotalGrantsTest extends OnePartitionFixture {
    private static final Record COUNTER = Record.empty()
            .put(NO_DOTS, new Dot(new Actor(9, 0, ActorRole.REPLICA), 1), new Subtotal(101, 1).toBytes(), 1, 0);

    private final List<ReplicaMessage> responses = new ArrayList<>();
    private WorldNode node;
    private SubtotalGrants grants;

    @BeforeEach
    void storeAbandonedSubtotal() {
        start(4, BucketOptions.builder().counters().build());
        deliverOnly();
        node = nodes.get(1);
        replica(node).receive(new IncomingRecord(KEY, COUNTER, COUNTER.siblingDots()));
        grants = new SubtotalGrants(shard(node));
        assertThat(grants.grantable(replicaId(), KEY)).hasSize(1);
    }

    @Test
    void rejects_a_claim_of_a_node_that_knows_other_incarnations() {
        claim(grants.processes() + 1, false);

        assertRejected();
    }

    @Test
    void rejects_a_claim_while_it_has_hints_of_the_partition() {
        shard(node).hints().storeHint(nodes.get(0).id(), replicaId(), KEY, COUNTER, COUNTER.siblingDots());

        claim(grants.processes(), false);

        assertRejected();
    }

    @Test
    void a_replica_that_is_behind_grants_nothing() {
        replica(node).markBehind("the test has marked it");

        assertThat(grants.grantable(replicaId(), KEY)).isEmpty();
    }

    @Test
    void grants_nothing_during_a_move() {
        beginLeave();
        inform(node);

        assertThat(grants.grantable(replicaId(), KEY)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_synced_claim_is_granted_only_after_a_sync(boolean holdsSyncs) {
        node.storage.holdsSyncs = holdsSyncs;

        claim(grants.processes(), true);

        assertThat(responses).hasSize(holdsSyncs ? 0 : 1).allMatch(SubtotalGrant.class::isInstance);
    }

    private void claim(long processes, boolean synced) {
        grants.serve(new SubtotalClaim(1, replicaId(), bucket.fingerprint(), KEY, processes, synced), responses::add);
        world.run(100);
    }

    private void assertRejected() {
        assertThat(responses)
                .map(response -> ((ReplicaMessage.RequestRejected) response).reason())
                .containsExactly(RejectionReason.NOT_CAUGHT_UP);
    }
}
