package io.whorl.core.coordinate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.TestPreferenceList;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.HintMessage;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.OrderMessage.SubtotalClaim;
import io.whorl.core.message.OrderMessage.SubtotalGrant;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.spi.StorageEngine.PreviousShutdown;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.TestWorld.SentMessage;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.Sibling;
import io.whorl.core.version.Subtotal;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that exactly one add takes over a subtotal that no replica continues. */
class AbandonedSubtotalsTest {
    private static final int SETTLE_MILLIS = 50_000;

    private final TestWorld world = new TestWorld(60);
    private List<WorldNode> nodes;
    private List<WorldNode> replicas;
    private BucketDefinition visits;
    private long expected;

    /** Starts a cluster whose counter has one subtotal of each replica, and an abandoned one. */
    private void start(int count) {
        nodes = world.cluster(count);
        visits =
                nodes.get(0).bucket("visits", BucketOptions.builder().counters().build());
        world.run(3_000);
        replicas = TestPreferenceList.replicaNodes(nodes, visits, "k");
        abandonSubtotal(replicas.get(0));
    }

    private void abandonSubtotal(WorldNode node) {
        add(node, 1_000);
        losePower(node);
        replicas.forEach(replica -> add(replica, 1));
        world.run(SETTLE_MILLIS);
    }

    private void losePower(WorldNode node) {
        node.crash();
        node.storage.opened = PreviousShutdown.POWER_MAY_HAVE_FAILED;
        node.start();
        world.until(() -> node.ready);
        world.run(8_000);
    }

    private RecordingCallback<WriteResult> beginAdd(WorldNode node, long delta) {
        expected += delta;
        return node.write(visits, "k", Mutation.addition(delta, 0), 0);
    }

    private void add(WorldNode node, long delta) {
        await(beginAdd(node, delta));
        world.run(100);
    }

    private <T> T await(RecordingCallback<T> call) {
        world.until(call::isDone);
        assertThat(call.failure).isNull();
        return call.result;
    }

    private List<Sibling> subtotals() {
        return await(replicas.get(0).read(visits, "k", 3)).siblings();
    }

    private void assertExactWith(int subtotals) {
        assertThat(Subtotal.total(subtotals())).isEqualTo(expected);
        assertThat(subtotals()).hasSize(subtotals);
    }

    @Test
    void one_add_takes_over_an_abandoned_subtotal_and_later_adds_claim_nothing() {
        start(3);
        assertExactWith(4);

        add(replicas.get(1), 1);

        assertExactWith(3);
        replicas.forEach(replica -> add(replica, 1));
        assertExactWith(3);
        assertThat(world.count(SubtotalClaim.class)).isEqualTo(2);
    }

    @Test
    void a_node_that_grants_does_not_use_its_own_claim() {
        start(3);
        world.delays = message -> message.is(SubtotalGrant.class) ? 50 * TestWorld.MILLISECOND : 0;
        add(replicas.get(1), 1);
        add(replicas.get(2), 1);
        assertExactWith(4);

        replicas.forEach(replica -> beginAdd(replica, 1));
        world.run(1_000);

        assertExactWith(3);
    }

    @Test
    void concurrent_claims_keep_the_total_in_any_order_of_messages() {
        start(3);
        for (int round = 0; round < 12; round++) {
            world.jitter = (1 + 5 * round) * TestWorld.MILLISECOND;
            for (int i = 0; i < 30; i++) {
                beginAdd(replicas.get(2 - world.random().nextInt(2 + round % 2)), 1);
                world.run(world.random().nextInt(1 + 3 * round));
            }
            world.jitter = 0;
            world.run(6_000);
            replicas.forEach(replica -> add(replica, 1));
            assertExactWith(3);
            abandonSubtotal(replicas.get(round % 3));
        }
    }

    @Test
    void a_subtotal_stays_while_the_add_that_took_it_over_is_only_in_a_hint() {
        start(5);
        WorldNode coordinator = replicas.get(1);
        coordinator.storage.holdsSyncs = true;
        Predicate<SentMessage> handoff = message -> message.is(HintMessage.HandoffRequest.class);
        world.loses = handoff.or(
                message -> message.is(ReplicaMessage.Replicate.class) || message.is(ReplicaMessage.Pull.class));
        add(coordinator, 10);
        losePower(coordinator);
        world.loses = handoff;
        world.run(2 * SETTLE_MILLIS);
        assertThat(Subtotal.total(subtotals())).isEqualTo(expected - 10);

        add(replicas.get(2), 1);
        world.loses = message -> false;
        world.run(3 * SETTLE_MILLIS);

        assertExactWith(3);
    }

    /** An abandoned subtotal is larger than all adds with an unknown outcome, which therefore hide no miscount. */
    @Test
    @Tag("slow")
    void faults_during_claims_neither_lose_nor_repeat_a_subtotal() {
        start(5);
        int rounds = 30;
        int roundsWithClaims = 0;
        for (int round = 0; round < rounds; round++) {
            long before = expected;
            world.sent.clear();
            world.jitter = (1 + world.random().nextInt(30)) * TestWorld.MILLISECOND;
            world.loses = message -> world.random().nextInt(20) == 0;
            int faultAt = world.random().nextInt(12);
            for (int i = 0; i < 20; i++) {
                beginAdd(anyOf(replicas), 1);
                world.run(1 + world.random().nextInt(15));
                if (!world.sent.isEmpty()) {
                    world.deliver(anyOf(world.sent));
                }
                if (i == faultAt) {
                    injectFault(anyOf(replicas));
                }
            }
            roundsWithClaims += world.count(SubtotalClaim.class) > 0 ? 1 : 0;
            world.run(world.random().nextInt(SETTLE_MILLIS));
            replicas.forEach(replica -> beginAdd(replica, 1));
            world.jitter = 0;
            world.loses = message -> false;
            world.heal();
            world.run(SETTLE_MILLIS);

            long total = Subtotal.total(subtotals());
            assertThat(total).as("total in round %d", round).isBetween(before, expected);
            expected = total;
            abandonSubtotal(anyOf(replicas));
        }
        assertThat(roundsWithClaims).isGreaterThan(rounds / 2);
        replicas.forEach(replica -> add(replica, 1));
        assertExactWith(3);
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(world.random().nextInt(choices.size()));
    }

    private void injectFault(WorldNode node) {
        switch (world.random().nextInt(3)) {
            case 0 -> losePower(node);
            case 1 -> replicas.forEach(other -> world.cut(node, other));
            default -> {
                node.kill();
                node.start();
                world.until(() -> node.ready);
            }
        }
    }

    @Test
    void a_concurrent_delete_removes_what_an_add_has_taken_over() {
        start(3);
        for (int millis = 0; millis < 8; millis++) {
            RecordingCallback<WriteResult> add = beginAdd(replicas.get(1), 1);
            world.run(millis);
            assertThat(replicas.get(2).delete(visits, "k").failure).isNull();
            await(add);

            assertThat(Subtotal.total(subtotals())).isBetween(0L, 1L);
            abandonSubtotal(replicas.get(0));
        }
    }

    @Test
    void a_replica_node_of_an_older_release_gets_no_claim() {
        world.node(2).options = config -> config.with(NodeOptions.LEVEL, ClusterLevel.TRANSACTIONS);
        start(3);

        replicas.forEach(replica -> add(replica, 1));

        assertExactWith(4);
        assertThat(world.count(SubtotalClaim.class)).isZero();
    }
}
