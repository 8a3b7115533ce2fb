package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Quorums;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.HintMessage.StoreHint;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest.WriteRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.TestWorld.SentMessage;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests requests in a cluster of three zones with two nodes each, where every key has one replica in each zone. */
class ZonedRequestsTest {
    private static final long TIMEOUT = 2_000 * TestWorld.MILLISECOND;

    private final TestWorld world = new TestWorld(31);
    private final List<WorldNode> nodes = new ArrayList<>();
    private BucketDefinition bucket;
    private List<WorldNode> replicaNodes;
    private List<WorldNode> fallbacks;

    @BeforeEach
    void startCluster() {
        for (int i = 0; i < 6; i++) {
            WorldNode node = world.node(i);
            String zone = "z" + i / 2;
            node.options = config -> config.with(NodeOptions.ZONE, zone);
            nodes.add(node);
        }
        nodes.forEach(member -> member.contacts(nodes.toArray(WorldNode[]::new)));
        nodes.forEach(WorldNode::start);
        world.until(() -> nodes.stream().allMatch(member -> member.ready));
        bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(3_000);
        replicaNodes = TestPreferenceList.replicaNodes(nodes, bucket, "k");
        fallbacks = TestPreferenceList.fallbacks(nodes, bucket, "k");
        assertThat(replicaNodes.stream().map(this::zone).distinct()).hasSize(3);
    }

    private int zone(WorldNode node) {
        return nodes.indexOf(node) / 2;
    }

    private WorldNode fallbackInZoneOf(WorldNode node) {
        return fallbacks.stream()
                .filter(member -> zone(member) == zone(node))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void a_write_waits_for_the_requested_number_of_zones() {
        world.loses = message -> message.to() == replicaNodes.get(2) && message.is(ReplicaMessage.Replicate.class);
        RecordingCallback<WriteResult> two = write(replicaNodes.get(0), 2, Quorums.STRICT);
        world.until(two::isDone);
        assertThat(two.failure).isNull();
        RecordingCallback<WriteResult> three = write(replicaNodes.get(0), 3, Quorums.STRICT);
        world.run(300);
        assertThat(three.isDone()).isFalse();
        world.until(three::isDone);
        assertThat(three.failure.kind()).isEqualTo(FailureType.TIMED_OUT);
    }

    @Test
    void a_forwarded_write_waits_for_the_requested_number_of_zones() {
        world.loses = message -> message.to() == replicaNodes.get(2) && message.is(ReplicaMessage.Replicate.class);
        RecordingCallback<WriteResult> three = write(fallbacks.get(0), 3, Quorums.STRICT);
        world.run(300);
        assertThat(three.isDone()).isFalse();
    }

    @Test
    void a_fallback_node_in_the_missing_zone_is_asked_first() {
        replicaNodes.get(2).kill();
        world.run(10);
        RecordingCallback<WriteResult> three = write(replicaNodes.get(0), 3, Quorums.SLOPPY);
        world.until(three::isDone);
        assertThat(three.failure).isNull();
        List<SentMessage> hintMessages = world.sent.stream()
                .filter(message -> message.is(StoreHint.class))
                .toList();
        assertThat(hintMessages.get(0).to()).isSameAs(fallbackInZoneOf(replicaNodes.get(2)));
    }

    @Test
    void a_hint_is_stored_and_read_in_the_zone_of_its_target() {
        for (WorldNode absent : replicaNodes) {
            WorldNode writer = replicaNodes.get((replicaNodes.indexOf(absent) + 1) % 3);
            absent.kill();
            world.run(10);
            world.sent.clear();

            assertThat(writer.put(bucket, "k", "v").failure).isNull();
            assertThat(writer.values(bucket, "k", 3)).containsExactly("v");

            assertThat(receivers(StoreHint.class)).containsExactly(fallbackInZoneOf(absent));
            assertThat(receivers(ReplicaMessage.Read.class))
                    .filteredOn(fallbacks::contains)
                    .containsExactly(fallbackInZoneOf(absent));
            absent.start();
            world.run(10_000);
        }
    }

    @Test
    void a_hint_is_stored_in_another_zone_if_that_of_its_target_is_away() {
        fallbackInZoneOf(replicaNodes.get(2)).kill();
        replicaNodes.get(2).kill();
        world.run(10);

        assertThat(replicaNodes.get(0).put(bucket, "k", "v").failure).isNull();

        assertThat(receivers(StoreHint.class))
                .singleElement()
                .isIn(fallbackInZoneOf(replicaNodes.get(0)), fallbackInZoneOf(replicaNodes.get(1)));
    }

    private List<WorldNode> receivers(Class<?> kind) {
        return world.sent.stream()
                .filter(sent -> sent.is(kind))
                .map(SentMessage::to)
                .toList();
    }

    @Test
    void a_write_that_needs_an_unreachable_zone_fails_before_anything_is_stored() {
        fallbackInZoneOf(replicaNodes.get(2)).kill();
        replicaNodes.get(2).kill();
        world.run(10);
        RecordingCallback<WriteResult> three = write(replicaNodes.get(0), 3, Quorums.SLOPPY);
        world.until(three::isDone);
        assertThat(three.failure.kind()).isEqualTo(FailureType.QUORUM_UNAVAILABLE);
        assertThat(three.failure.detail()).contains("zones");
    }

    @Test
    void values_are_read_from_the_zone_of_the_coordinator() {
        assertThat(replicaNodes.get(0).put(bucket, "k", "v").failure).isNull();
        world.run(500);
        for (WorldNode replicaNode : replicaNodes) {
            WorldNode reader = fallbackInZoneOf(replicaNode);
            int before = world.sent.size();
            assertThat(reader.values(bucket, "k", 2)).containsExactly("v");
            List<SentMessage> valueReads = world.sent.subList(before, world.sent.size()).stream()
                    .filter(message ->
                            message.envelope().message() instanceof ReplicaMessage.Read read && read.values())
                    .toList();
            assertThat(valueReads.stream().map(SentMessage::to)).containsExactly(replicaNode);
        }
    }

    private RecordingCallback<WriteResult> write(WorldNode node, int zones, Quorums quorums) {
        RecordingCallback<WriteResult> answer = new RecordingCallback<>();
        CoordinatorOptions options = new CoordinatorOptions(2, Optional.of(quorums), TIMEOUT, zones);
        node.node.submit(
                bucket, new WriteRequest(WorldNode.bytes("k"), Mutation.put(WorldNode.bytes("v"), 0)), options, answer);
        return answer;
    }
}
