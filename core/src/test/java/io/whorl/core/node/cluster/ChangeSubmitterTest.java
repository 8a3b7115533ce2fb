package io.whorl.core.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.node.Node;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeSubmitterTest {
    private static final CoordinatorOptions OPTIONS = CoordinatorOptions.of(0, WorldNode.TIMEOUT);

    @Test
    void the_wait_for_the_cluster_lane_counts_toward_the_timeout() {
        TestWorld world = new TestWorld(4);
        WorldNode node = world.cluster(3).get(0);
        world.loses = message -> true;
        long start = world.now();

        node.clusterTaskNanos = WorldNode.TIMEOUT / 2;
        RecordingCallback<?> creation = node.createBucket("b", BucketOptions.defaults());
        node.clusterTaskNanos = 0;
        world.until(creation::isDone);

        assertThat(creation.failure.kind()).isEqualTo(FailureType.TIMED_OUT);
        assertThat(world.now() - start).isLessThan(WorldNode.TIMEOUT + 100 * TestWorld.MILLISECOND);
    }

    @Test
    void a_change_that_waits_for_the_cluster_lane_beyond_its_timeout_fails_and_is_never_applied() {
        TestWorld world = new TestWorld(4);
        WorldNode node = world.cluster(1).get(0);
        long start = world.now();

        node.clusterTaskNanos = 2 * WorldNode.TIMEOUT;
        RecordingCallback<?> creation = node.createBucket("b", BucketOptions.defaults());
        node.clusterTaskNanos = 0;
        world.until(creation::isDone);

        assertThat(creation.failure.kind()).isEqualTo(FailureType.TIMED_OUT);
        assertThat(creation.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(world.now() - start).isLessThan(WorldNode.TIMEOUT + 100 * TestWorld.MILLISECOND);
        world.run(3 * WorldNode.TIMEOUT / TestWorld.MILLISECOND);
        assertThat(node.node.state().orElseThrow().buckets()).isEmpty();
    }

    @Test
    void no_request_uses_a_level_that_a_member_lacks() {
        TestWorld world = new TestWorld(4);
        world.node(1).options = config -> config.with(NodeOptions.LEVEL, ClusterLevel.FIRST);
        Node node = world.cluster(2).get(0).node;
        RecordingCallback<CoordinatorOptions> request = new RecordingCallback<>();

        node.changeSubmitter().ensureLevel(ClusterLevel.EXPIRY, OPTIONS, request, request::onSuccess);
        world.until(request::isDone);

        assertThat(request.failure).extracting(Failure::kind).isEqualTo(FailureType.CHANGE_REFUSED);
        assertThat(node.doAllSupportCrossZoneWrites()).isFalse();
    }

    @Test
    void no_transaction_begins_while_a_member_knows_only_registers() {
        TestWorld world = new TestWorld(4);
        world.node(1).options = config -> config.with(NodeOptions.LEVEL, ClusterLevel.TRANSACTIONS - 1);
        WorldNode node = world.cluster(2).get(0);

        assertThat(prepareTransactions(world, node).failure)
                .extracting(Failure::outcome)
                .isEqualTo(Outcome.NOT_APPLIED);
        assertThat(node.node.state().orElseThrow().buckets()).isEmpty();
    }

    @ParameterizedTest(name = "the node has met the member: {0}")
    @ValueSource(booleans = {true, false})
    void the_upgrade_of_a_member_that_missed_the_first_transaction_stays_reversible(boolean hasMet) {
        TestWorld world = new TestWorld(4);
        WorldNode older = world.node(2);
        older.options = config -> config.with(NodeOptions.LEVEL, ClusterLevel.TRANSACTIONS);
        WorldNode node = world.cluster(3).get(0);
        older.kill();
        if (!hasMet) {
            node.kill();
            node.start();
            world.until(() -> node.ready);
        }
        assertThat(prepareTransactions(world, node).failure).isNull();

        older.options = config -> config;
        older.start();
        world.run(3_000);

        assertThat(node.node.state().orElseThrow().level()).isEqualTo(ClusterLevel.TRANSACTIONS);
    }

    private static RecordingCallback<?> prepareTransactions(TestWorld world, WorldNode node) {
        RecordingCallback<CoordinatorOptions> commit = new RecordingCallback<>();
        node.node.changeSubmitter().createTransactionBucket(OPTIONS, commit, commit::onSuccess);
        world.until(commit::isDone);
        return commit;
    }
}
