package io.whorl.core.feature.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.message.OrderMessage.SubtotalClaim;
import io.whorl.core.message.OrderMessage.SubtotalGrant;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import io.whorl.core.version.Subtotal;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SubtotalClaimsTest extends OnePartitionFixture {
    @BeforeEach
    void begin() {
        start(3, BucketOptions.builder().counters().build());
        world.until(() -> !shard(nodes.get(0)).mayHintsBeInFlight());
    }

    @Test
    void folded_subtotals_are_deleted_after_a_synced_round_and_a_confirmation() {
        claimFoldOfFive(5);

        assertThat(sent(SubtotalClaim.class))
                .extracting(SubtotalClaim::synced)
                .containsExactly(false, false, true, true, false, false);
        assertThat(subtotals()).map(Subtotal::of).containsExactly(new Subtotal(Subtotal.CARRY, 5));
    }

    @Test
    void subtotals_that_do_not_cancel_out_are_not_deleted() {
        claimFoldOfFive(7);

        assertThat(Subtotal.total(subtotals())).isEqualTo(7);
    }

    @Test
    void a_delete_that_misses_the_carry_prevents_a_fold_that_is_being_confirmed() {
        int claimsBeforeConfirmation = 4;
        world.holds = message ->
                message.is(SubtotalGrant.class) && sent(SubtotalClaim.class).size() > claimsBeforeConfirmation;
        claimFoldOfFive(5);
        assertThat(world.held).hasSize(2);

        replica(nodes.get(0)).write(KEY, Mutation.delete(FOREIGN_WRITE), 3);
        world.release();
        world.run(1_000);

        assertThat(Subtotal.total(subtotals())).isZero();
    }

    private void claimFoldOfFive(long abandonedSum) {
        Actor ended = new Actor(9, 0, ActorRole.REPLICA);
        Record counter = Record.empty()
                .put(NO_DOTS, new Dot(ended, 1), new Subtotal(101, abandonedSum).toBytes(), 1, 0)
                .put(NO_DOTS, new Dot(ended, 2), new Subtotal(Subtotal.OFFSET, -5).toBytes(), 2, 0)
                .put(NO_DOTS, new Dot(ended, 3), new Subtotal(Subtotal.CARRY, 5).toBytes(), 2, 0);
        nodes.forEach(node -> replica(node).receive(new IncomingRecord(KEY, counter, counter.siblingDots())));
        RequestParameters add =
                RequestParameters.ofReplicas(replicaId(), bucket, KEY, 2, world.now() + WorldNode.TIMEOUT);
        new SubtotalClaims(shard(nodes.get(0))).claimIfNeeded(add, Record.empty());
        world.run(1_000);
    }

    private List<Sibling> subtotals() {
        return replica(nodes.get(0)).current(KEY).siblings();
    }
}
