package io.whorl.core.coordinate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.message.OrderMessage.Claim;
import io.whorl.core.message.OrderMessage.ClaimResponse;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.DotSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules that keep two nodes from coordinating at once. The first node runs them, and the test makes its rival's claims. */
class RoleClaimsTest extends KeyRaceFixture {
    /** Above the numbers of the rival's real requests, so that it ignores the responses. */
    private long rivalRequest = 1_000_000;

    private Claim lastClaim() {
        List<Claim> claims = sentByFirst(Claim.class).toList();
        return claims.get(claims.size() - 1);
    }

    private <M> Stream<M> sentByFirst(Class<M> kind) {
        return world.sent.stream()
                .filter(sent -> sent.from() == first && sent.is(kind))
                .map(sent -> kind.cast(sent.envelope().message()));
    }

    private long rounds() {
        return sentByFirst(Claim.class).map(Claim::request).distinct().count();
    }

    private void deliver(WorldNode from, ReplicaMessage message) {
        first.receive(from, new Envelope(0, first.node.state().orElseThrow().epoch(), message));
        world.run(5);
    }

    /** Returns the response to a claim whose ticket is so much higher than that of the first node. */
    private ClaimResponse claim(WorldNode rival, long ticketOffset) {
        Claim own = lastClaim();
        deliver(
                rival,
                new Claim(++rivalRequest, own.replica(), bucket.fingerprint(), own.ticket() + ticketOffset, false));
        return sentByFirst(ClaimResponse.class)
                .filter(response -> response.request() == rivalRequest)
                .findFirst()
                .orElseThrow();
    }

    /** Takes the role away, and starts an update whose claim waits for the third node's grant. */
    private RecordingCallback<WriteResult> updateWhileClaiming() {
        assertThat(claim(second, 10).granted()).isTrue();
        world.holds = sent -> sent.from() == third && sent.is(ClaimResponse.class);
        RecordingCallback<WriteResult> update = update("book+pen", read(first, 1));
        world.run(10);
        assertThat(update.isDone()).as("an update without the role").isFalse();
        return update;
    }

    private void assertFurtherRounds(RecordingCallback<WriteResult> update, int expected, Runnable event) {
        long before = rounds();
        event.run();
        release(List.of(update));
        assertThat(rounds() - before).isEqualTo(expected);
    }

    @Test
    void a_claim_follows_those_that_its_node_has_granted() {
        start(BucketOptions.builder());
        long granted = lastClaim().ticket() + 10;

        updateWhileClaiming();

        assertThat(lastClaim().ticket()).isGreaterThan(granted);
    }

    @Test
    void a_claimant_does_not_grant_a_later_claim() {
        start(BucketOptions.builder());

        assertFurtherRounds(
                updateWhileClaiming(),
                0,
                () -> assertThat(claim(second, 1).granted()).isFalse());
    }

    @Test
    void a_claimant_that_grants_an_earlier_claim_asks_all_nodes_again() {
        start(BucketOptions.builder());

        assertFurtherRounds(
                updateWhileClaiming(),
                1,
                () -> assertThat(claim(second, -1).granted()).isTrue());
    }

    @Test
    void the_lower_id_wins_between_equal_tickets() {
        start(BucketOptions.builder());
        updateWhileClaiming();

        for (WorldNode rival : List.of(second, third)) {
            assertThat(claim(rival, 0).granted()).isEqualTo(rival.id().compareTo(first.id()) < 0);
        }
    }

    @Test
    void a_round_that_stops_a_coordinator_is_followed_by_another() {
        start(BucketOptions.builder());

        assertFurtherRounds(
                updateWhileClaiming(),
                1,
                () -> deliver(
                        third,
                        new ClaimResponse(lastClaim().request(), lastClaim().replica(), true, true, DotSet.empty())));
    }

    @Test
    void a_round_is_repeated_if_a_node_disconnects_instead_of_granting() {
        start(BucketOptions.builder());

        assertFurtherRounds(updateWhileClaiming(), 1, () -> {
            world.held.clear();
            third.kill();
        });
    }

    @Test
    void a_round_is_repeated_if_the_slots_change() {
        startEmpty(BucketOptions.builder(), 1);
        updateWhileClaiming();
        long before = rounds();

        await(second.change(new ClusterChange.Leave(second.id())));
        world.run(1_500);

        assertThat(rounds()).isGreaterThan(before);
    }

    @Test
    void a_round_that_was_given_up_ignores_a_late_grant() {
        startEmpty(BucketOptions.builder(), 1);
        RecordingCallback<WriteResult> update = updateWhileClaiming();
        Claim outdated = lastClaim();
        changeSlotsDuringRound();

        deliver(third, new ClaimResponse(outdated.request(), outdated.replica(), true, false, DotSet.empty()));

        assertThat(sentByFirst(Claim.class).filter(outdated::equals)).isEmpty();
        assertThat(update.isDone()).isFalse();
    }

    @Test
    void a_round_that_was_given_up_has_stopped_no_coordinator() {
        startEmpty(BucketOptions.builder(), 1);
        updateWhileClaiming();
        changeSlotsDuringRound();
        Claim current = lastClaim();

        deliver(third, new ClaimResponse(current.request(), current.replica(), true, true, DotSet.empty()));

        assertThat(lastClaim().request()).isGreaterThan(current.request());
    }

    /** Begins a move that never ends, and returns when the first node has repeated the claims of its next round. */
    private void changeSlotsDuringRound() {
        long before = rounds();
        world.loses = sent -> sent.is(MoveMessage.class);
        second.change(new ClusterChange.Leave(second.id()));
        world.until(() -> rounds() > before);
        world.sent.clear();
        world.run(500);
    }

    @Test
    void a_restarted_claimant_waits_a_second_for_a_node_that_it_is_still_dialing() {
        start(BucketOptions.builder());
        ReadResult seen = read(first, 1);
        first.kill();
        world.cut(first, third);
        first.slowHandshakes = true;
        first.start();
        world.until(() -> first.ready);
        world.sent.clear();

        update("book+pen", seen);
        world.run(900);
        assertThat(rounds()).isOne();
        assertThat(world.sent).noneMatch(KeyRaceFixture::isWrite);

        world.run(600);
        assertThat(world.sent).anyMatch(KeyRaceFixture::isWrite);
    }

    @Test
    void a_grant_says_whether_its_node_has_just_coordinated() {
        start(BucketOptions.builder());
        release(List.of(update("book+pen", read(first, 1))));
        assertThat(claim(second, 1).wasCoordinator()).isTrue();

        world.run(60_000);

        assertThat(claim(second, 2).wasCoordinator()).isFalse();
    }

    @Test
    void a_new_claim_waits_for_a_put_that_began_after_the_rivals_previous_claim() {
        start(BucketOptions.builder());
        for (String value : List.of("pen", "ink")) {
            world.holds = KeyRaceFixture::isWrite;
            RecordingCallback<WriteResult> put = first.write(bucket, KEY, Mutation.put(WorldNode.bytes(value), 0), 0);
            world.run(5);

            assertThat(claim(second, 1).granted()).isFalse();
            release(List.of(put));
        }
        assertThat(claim(second, 1).granted()).isTrue();
    }

    @Test
    void a_coordinator_that_has_passed_over_a_node_claims_the_role_again() {
        start(BucketOptions.builder());
        claim(second, 1);
        world.loses = sent -> sent.from() == third || sent.to() == third;
        release(List.of(update("book+pen", read(first, 1))));
        world.run(2_100);
        long before = rounds();

        release(List.of(update("book+pen+ink", read(first, 1))));

        assertThat(rounds()).isGreaterThan(before);
    }

    @Test
    void a_coordinator_claims_the_role_again_when_a_peer_has_come_back() {
        start(BucketOptions.builder());
        long before = rounds();
        world.cut(first, second);
        world.run(3_000);
        world.heal();
        world.run(5_000);

        release(List.of(update("book+pen", read(first, 1))));

        assertThat(rounds()).isGreaterThan(before);
    }

    @Test
    void a_round_is_not_repeated_for_an_epoch_with_the_same_slots() {
        start(BucketOptions.builder());

        assertFurtherRounds(updateWhileClaiming(), 0, () -> first.bucket("other", BucketOptions.defaults()));
    }

    @ParameterizedTest(name = "{0} ms after a grant to that node: {1}")
    @CsvSource({"3000, true, true", "0, false, true", "3000, false, false"})
    void a_delete_waits_for_a_node_that_may_have_the_role(long millis, boolean isSuccessor, boolean waits) {
        start(BucketOptions.builder());
        world.run(30_000);
        claim(third, 1);
        claim(isSuccessor ? third : second, 2);
        world.run(millis);
        world.holds = sent -> sent.to() == third && isWrite(sent);

        RecordingCallback<WriteResult> delete = first.write(bucket, KEY, Mutation.delete(), 0);
        world.run(20);

        assertThat(delete.isDone()).isEqualTo(!waits);
        release(List.of(delete));
    }

    @Test
    void a_claimant_waits_for_a_node_that_pauses_for_a_second() {
        start(BucketOptions.builder());
        RecordingCallback<WriteResult> update = updateWhileClaiming();
        world.holds = sent -> sent.from() == third;

        world.run(1_200);

        assertThat(update.isDone()).isFalse();
        release(List.of(update));
    }

    @Test
    void a_delete_waits_for_every_node_while_its_own_node_claims_the_role() {
        start(BucketOptions.builder());
        world.run(30_000);
        claim(second, 1);
        world.run(3_000);
        world.holds = sent -> sent.to() == third && (isWrite(sent) || sent.is(Claim.class));
        update("book+pen", read(first, 1));
        world.run(10);

        RecordingCallback<WriteResult> delete = first.write(bucket, KEY, Mutation.delete(), 0);
        world.run(20);

        assertThat(delete.isDone()).isFalse();
        release(List.of(delete));
    }
}
