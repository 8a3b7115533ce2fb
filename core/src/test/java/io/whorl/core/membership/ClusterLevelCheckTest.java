package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.feature.scan.QuorumScan.ScanRange;
import io.whorl.core.feature.scan.QuorumScan.ScanResult;
import io.whorl.core.message.AgreementMessage;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.message.ScanMessage;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.node.request.KeyRequest.ScanRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.TransactionBucket;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.ChecksumEnvelope;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cluster level is raised only on request, and only if all members support the new level. */
class ClusterLevelCheckTest {
    private static final ClusterChange RAISE = new ClusterChange.RaiseLevel(ClusterLevel.LATEST);

    private final TestWorld world = new TestWorld(5);

    private WorldNode older(int number, List<WorldNode> contacts) {
        WorldNode node = world.node(number).contacts(contacts.toArray(WorldNode[]::new));
        node.options = config -> config.with(NodeOptions.LEVEL, ClusterLevel.FIRST);
        return node;
    }

    /** Returns nodes of this version in a cluster that older versions have bootstrapped. */
    private List<WorldNode> upgraded(int count) {
        List<WorldNode> nodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            nodes.add(world.node(i));
        }
        nodes.forEach(node -> node.contacts(nodes.toArray(WorldNode[]::new)));
        nodes.forEach(node -> node.options = config -> config.with(NodeOptions.LEVEL, ClusterLevel.FIRST));
        nodes.forEach(WorldNode::start);
        world.until(() -> nodes.stream().allMatch(node -> node.ready));
        nodes.forEach(WorldNode::kill);
        nodes.forEach(node -> node.options = builder -> builder);
        nodes.forEach(WorldNode::start);
        world.until(() -> nodes.stream().allMatch(node -> node.ready));
        return nodes;
    }

    private RecordingCallback<ClusterState> raise(WorldNode node) {
        RecordingCallback<ClusterState> callback = node.change(RAISE);
        world.until(callback::isDone);
        return callback;
    }

    private static int level(WorldNode node) {
        return node.node.state().orElseThrow().level();
    }

    @Test
    void a_cluster_keeps_its_level_until_a_raise_is_requested() {
        List<WorldNode> nodes = upgraded(3);
        world.run(60_000);
        assertThat(nodes).allMatch(node -> level(node) == ClusterLevel.FIRST);

        assertThat(raise(nodes.get(2)).failure).isNull();
        world.until(() -> nodes.stream().allMatch(node -> level(node) == ClusterLevel.LATEST));
        long epoch = nodes.get(0).node.state().orElseThrow().epoch();
        assertThat(raise(nodes.get(0)).result.epoch()).as("already applied").isEqualTo(epoch);
    }

    @Test
    void the_failure_names_an_older_member_and_no_message_unknown_to_it_is_sent() {
        List<WorldNode> nodes = upgraded(3);
        WorldNode older = older(3, nodes);
        older.start();
        world.until(() -> older.ready);
        int sent = world.sent.size();

        Failure failure = raise(nodes.get(1)).failure;

        assertThat(failure.kind()).isEqualTo(FailureType.CHANGE_REFUSED);
        assertThat(failure.detail())
                .contains("upgrade [" + older.id())
                .contains("n3:1", "supports cluster level " + ClusterLevel.LATEST);
        assertThat(world.sent.subList(sent, world.sent.size()))
                .noneMatch(message -> message.toString().contains("RaiseLevel"));

        older.kill();
        world.run(1_000);
        assertThat(raise(nodes.get(1)).failure.detail()).contains("start [" + older.id());
        older.options = builder -> builder;
        older.start();
        world.until(() -> older.ready);
        world.run(1_000);
        assertThat(raise(nodes.get(1)).failure).isNull();
    }

    @Test
    void the_time_to_raise_the_level_counts_toward_the_timeout_of_the_request_that_needs_it() {
        List<WorldNode> nodes = upgraded(3);
        BucketDefinition bucket =
                nodes.get(0).bucket("sessions", BucketOptions.builder().build());
        world.run(1_000);
        world.holds = message -> message.is(AgreementMessage.class);
        world.loses = message -> message.is(ScanMessage.ScanKeys.class);
        RecordingCallback<ScanResult> callback = new RecordingCallback<>();

        nodes.get(0)
                .node
                .submit(
                        bucket,
                        new ScanRequest(0, new ScanRange(new byte[0], null, 1, true)),
                        CoordinatorOptions.of(0, 5_000_000_000L),
                        callback);
        world.run(1_000);
        world.holds = message -> false;
        world.release();
        world.run(4_100);

        assertThat(level(nodes.get(0))).isEqualTo(ClusterLevel.EXPIRY);
        assertThat(callback.failure).extracting(Failure::kind).isEqualTo(FailureType.TIMED_OUT);
    }

    @Test
    void an_older_node_is_rejected_by_a_cluster_with_a_higher_level() {
        List<WorldNode> nodes = world.cluster(3);
        raise(nodes.get(0));
        world.until(() -> nodes.stream().allMatch(node -> level(node) == ClusterLevel.LATEST));
        WorldNode older = older(3, nodes);
        older.start();
        world.run(30_000);
        assertThat(older.ready).isFalse();
        assertThat(world.rejections)
                .anySatisfy(reason -> assertThat(reason)
                        .contains("n3:1", "supports cluster level " + ClusterLevel.LATEST + " there"));
    }

    @Test
    void a_node_does_not_start_on_the_state_of_a_newer_version_and_names_the_version_to_start() {
        List<WorldNode> nodes = world.cluster(1);
        WorldNode node = nodes.get(0);
        raise(node);
        world.run(1_000);
        node.kill();
        // Imitate the state that a later version would store, with a level that this version does not know.
        byte[] state = ChecksumEnvelope.open((byte) 1, node.storage.get(Space.META, key("cluster")));
        state[0] = ClusterLevel.LATEST + 1;
        node.storage.apply(new WriteBatch()
                .put(Space.META, key("cluster"), ChecksumEnvelope.seal((byte) 1, state))
                .put(
                        Space.META,
                        key("needed-version"),
                        ChecksumEnvelope.seal(
                                (byte) 1, new ByteWriter().text("7.5").toByteArray())));

        assertThatThrownBy(node::start)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("start version 7.5 or newer");
    }

    private static byte[] key(String name) {
        return name.getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void the_level_of_transactions_waits_until_an_application_has_dropped_its_registers_with_the_reserved_name() {
        WorldNode node = upgraded(2).get(0);
        BucketDefinition own = node.bucket(
                TransactionBucket.NAME, BucketOptions.builder().linearizable().build());

        RecordingCallback<ClusterState> rejected = node.change(RAISE);
        world.until(rejected::isDone);
        assertThat(rejected.failure.kind()).isEqualTo(FailureType.CHANGE_REFUSED);
        assertThat(rejected.failure.detail()).contains(TransactionBucket.NAME, "drop it");
        world.until(node.change(new ClusterChange.RaiseLevel(ClusterLevel.CHANGES))::isDone);
        assertThat(level(node)).isEqualTo(ClusterLevel.CHANGES);
        assertThat(node.node.state().orElseThrow().applicationBuckets()).contains(own);

        world.until(node.change(new ClusterChange.DropBucket(own.number()))::isDone);
        world.until(node.change(RAISE)::isDone);
        assertThat(level(node)).isEqualTo(ClusterLevel.LATEST);
    }

    @Test
    void a_level_that_this_version_does_not_know_is_rejected() {
        List<WorldNode> nodes = upgraded(2);
        RecordingCallback<ClusterState> unknown =
                nodes.get(0).change(new ClusterChange.RaiseLevel(ClusterLevel.LATEST + 1));
        world.until(unknown::isDone);
        assertThat(unknown.failure.kind()).isEqualTo(FailureType.CHANGE_REFUSED);
        assertThat(nodes).allMatch(node -> level(node) == ClusterLevel.FIRST);
    }

    @Test
    void an_older_member_prevents_a_raise_while_it_is_leaving() {
        List<WorldNode> nodes = upgraded(3);
        WorldNode older = older(3, nodes);
        older.start();
        world.run(5_000);
        nodes.get(0).bucket("b", BucketOptions.defaults());
        world.loses = message -> message.is(MoveMessage.class);
        older.change(new ClusterChange.Leave(older.id()));
        world.run(100);

        assertThat(raise(nodes.get(0)).failure.detail()).contains("upgrade [" + older.id());
    }

    @Test
    void the_storage_stays_readable_for_older_versions_until_the_level_is_raised() {
        WorldNode node = upgraded(1).get(0);
        assertThat(node.storage.journalAllowed).isFalse();

        raise(node);

        assertThat(node.storage.journalAllowed).isTrue();
    }
}
