package io.whorl.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.shard.ReplicaSnapshot;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.TestWorld.SentMessage;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests anti-entropy between real nodes: it transfers the missed writes and nothing else, and then stops sending. */
class AntiEntropyTest {
    static final Predicate<SentMessage> REPAIR = message -> message.is(RepairMessage.class)
            || message.is(TransferMessage.Pull.class)
            || message.is(TransferMessage.Stream.class);
    private TestWorld world = new TestWorld(4);

    @Test
    void a_returning_node_receives_only_the_writes_it_missed() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        put(nodes.get(0), bucket, "old", 200);
        settle();
        world.isolate(nodes.get(2));
        put(nodes.get(0), bucket, "new", 10);
        nodes.get(0).delete(bucket, "old3");
        world.run(3_000);
        int before = world.sent.size();
        world.heal();
        settle();
        assertConverged(nodes);
        List<TransferMessage.PullResponse> responses = since(before).stream()
                .filter(message -> message.to() == nodes.get(2) && message.is(TransferMessage.PullResponse.class))
                .map(message ->
                        (TransferMessage.PullResponse) message.envelope().message())
                .toList();
        long entries = responses.stream().mapToLong(a -> a.entries().size()).sum();
        assertThat(entries)
                .as("each missed key at most once from each of two peers")
                .isBetween(11L, 22L);
        assertThat(since(before)).noneMatch(message -> message.is(TransferMessage.Stream.class));
        assertThat(since(before).stream().filter(REPAIR))
                .as("one or two requests per replica and pair")
                .hasSizeLessThanOrEqualTo(8 * 6 * 3);
    }

    @Test
    void traffic_stops_once_all_seen_sets_are_equal() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        world.loses = message -> world.random().nextInt(3) == 0;
        for (int i = 0; i < 60; i++) {
            nodes.get(i % 3).write(bucket, "k" + i % 7, Mutation.put(WorldNode.bytes("v" + i), 0), 1);
            world.run(50);
        }
        world.loses = message -> false;
        settle();
        assertConverged(nodes);
        int before = world.sent.size();
        world.run(60_000);
        assertThat(since(before)).noneMatch(message -> message.is(ReplicaMessage.class));
    }

    @Test
    void a_delete_leaves_only_seen_sets_once_all_replicas_have_seen_it() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        world.isolate(nodes.get(2));
        for (int i = 0; i < 20; i++) {
            nodes.get(i % 2).put(bucket, "k" + i, "v");
            nodes.get((i + 1) % 2).delete(bucket, "k" + i);
        }
        world.heal();
        settle();
        for (WorldNode node : nodes) {
            assertThat(node.storage.entries(Space.RECORDS)).isEmpty();
            assertThat(node.storage.entries(Space.DOTS)).isEmpty();
            assertThat(node.storage.entries(Space.META).keySet())
                    .noneMatch(key -> key.bytes()[0] == 'r' && key.bytes().length > 13);
        }
    }

    @Test
    void the_dot_log_keeps_what_a_down_peer_lacks_until_it_returns() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        nodes.get(2).kill();
        put(nodes.get(0), bucket, "k", 50);
        world.run(20_000);
        assertThat(logged(nodes.get(0))).isEqualTo(50);
        nodes.get(2).start();
        settle();
        assertConverged(nodes);
        assertThat(logged(nodes.get(0))).isZero();
        assertThat(logged(nodes.get(2))).isZero();
    }

    @Test
    void a_single_replica_prunes_its_dot_log_by_itself() {
        WorldNode node = world.cluster(1).get(0);
        BucketDefinition bucket = node.bucket("b", BucketOptions.defaults());
        world.run(10);
        put(node, bucket, "k", 30);
        settle();
        assertThat(logged(node)).isZero();
        node.crash();
        node.start();
        world.until(() -> node.ready);
        world.run(10);
        assertThat(node.values(bucket, "k7", 1)).containsExactly("k7");
    }

    @Test
    void writes_pruned_from_the_dot_log_are_delivered_by_a_stream() {
        List<WorldNode> nodes = beyondTheLog();
        int before = world.sent.size();
        world.heal();
        nodes.get(2).start();
        settle();
        assertThat(since(before)).anyMatch(message -> message.is(TransferMessage.Stream.class));
        assertConverged(nodes);
    }

    @Test
    @Tag("slow")
    void a_stream_survives_the_loss_of_messages_and_restarts_of_either_side() {
        for (int seed = 0; seed < 12; seed++) {
            world = new TestWorld(seed);
            restartWhileStreaming(seed);
        }
    }

    private void restartWhileStreaming(int seed) {
        List<WorldNode> nodes = beyondTheLog();
        world.loses = message -> message.is(TransferMessage.StreamResponse.class)
                && world.random().nextInt(4) == 0;
        nodes.get(2).start();
        world.run(20 + seed * 7);
        WorldNode restarted = nodes.get(seed % 2 == 0 ? 2 : 0);
        restarted.crash();
        world.run(seed);
        restarted.start();
        world.run(3_000);
        world.loses = message -> false;
        settle();
        assertConverged(nodes);
    }

    /**
     * Returns a cluster whose third node is down, and has missed puts and deletes that the others have pruned from
     * their dot logs.
     */
    private List<WorldNode> beyondTheLog() {
        for (int i = 0; i < 3; i++) {
            world.node(i).options =
                    config -> config.with(NodeOptions.DOT_LOG_LIMIT, 5L).with(NodeOptions.REPAIR_BATCH_BYTES, 200);
        }
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        put(nodes.get(0), bucket, "k", 200);
        settle();
        nodes.get(2).crash();
        for (int i = 0; i < 100; i++) {
            nodes.get(i % 2).delete(bucket, "k" + i);
        }
        put(nodes.get(0), bucket, "n", 100);
        world.run(5_000);
        return nodes;
    }

    @Test
    void an_unresponsive_peer_does_not_block_repair_with_other_peers() {
        for (int i = 0; i < 3; i++) {
            world.node(i).options = config -> config.with(NodeOptions.PARTITIONS, 256);
            world.node(i).lanes = 1;
        }
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        settle();
        world.loses = message -> message.is(ReplicaMessage.Replicate.class) || message.to() == nodes.get(1);
        for (int i = 0; i < 500; i++) {
            nodes.get(0).write(bucket, "k" + i, Mutation.put(WorldNode.bytes("v"), 0), 1);
        }
        world.run(15_000);
        assertThat(seenBy(nodes.get(2))).isEqualTo(seenBy(nodes.get(0)));
    }

    private void settle() {
        world.run(15_000);
    }

    private List<SentMessage> since(int before) {
        return world.sent.subList(before, world.sent.size());
    }

    private static void put(WorldNode node, BucketDefinition bucket, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(node.put(bucket, prefix + i, prefix + i).failure).isNull();
        }
    }

    private static long logged(WorldNode node) {
        return node.replicas().stream()
                .mapToLong(replica -> replica.logged().size())
                .sum();
    }

    private static List<DotSet> seenBy(WorldNode node) {
        return node.replicas().stream().map(ReplicaSnapshot::seen).toList();
    }

    private static void assertConverged(List<WorldNode> nodes) {
        List<String> views = new ArrayList<>();
        for (WorldNode node : nodes) {
            StringBuilder view = new StringBuilder();
            for (ReplicaSnapshot replica : node.replicas()) {
                view.append(replica.replica()).append(replica.seen()).append(replica.quarantined());
                replica.records()
                        .forEach(entry -> view.append('\n')
                                .append(new String(entry.key(), java.nio.charset.StandardCharsets.UTF_8))
                                .append(entry.record().siblings())
                                .append(entry.record().context()));
            }
            views.add(view.toString());
        }
        assertThat(views.get(1)).isEqualTo(views.get(0));
        assertThat(views.get(2)).isEqualTo(views.get(0));
    }
}
