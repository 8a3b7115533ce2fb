package io.whorl.core.repair.retirement;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.RetirementMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.shard.ReplicaSnapshot;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.ring.state.codec.ClusterStateCodec;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.BoundContext;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSetCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Actor retirement keeps seen-sets and contexts small however often nodes restart, and loses no data. */
class RetirementCoordinatorTest {
    private final TestWorld world = new TestWorld(5);

    @Test
    @Tag("slow")
    void after_a_thousand_restarts_contexts_and_seen_sets_are_small_and_no_value_is_lost() {
        List<WorldNode> nodes = cluster(5);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(200);
        Map<String, String> expected = new LinkedHashMap<>();
        int longestContext = 0;
        for (int restart = 0; restart < 1_000; restart++) {
            WorldNode node = nodes.get(restart % nodes.size());
            if (world.random().nextInt(2) == 0) {
                node.crash();
            } else {
                node.kill();
            }
            world.run(20);
            node.start();
            world.until(() -> node.ready);
            world.run(150);
            String key = "k" + restart % 20;
            RecordingCallback<WriteResult> written = node.put(bucket, key, "v" + restart);
            assertThat(written.failure).isNull();
            expected.put(key, "v" + restart);
            BoundContext context = new BoundContext(1, 1, 1, written.result.history());
            longestContext = Math.max(longestContext, context.encode().length);
            world.run(300);
        }
        world.run(5_000);

        assertThat(longestContext).as("bytes of the longest context").isLessThan(300);
        int largest = 0;
        for (WorldNode node : nodes) {
            for (ReplicaSnapshot replica : node.replicas()) {
                largest = Math.max(largest, DotSetCodec.encode(replica.seen()).length);
            }
        }
        assertThat(largest).as("bytes of the largest seen-set").isLessThan(1_024);
        expected.forEach((key, value) ->
                assertThat(nodes.get(2).values(bucket, key, 0)).as(key).containsExactly(value));
        RetirementState retirements = retirements(nodes.get(0));
        assertThat(retirements.retired().size()).isGreaterThan(500);
        assertThat(nodes).allMatch(node -> node.stopReason == null);
        assertThat(ClusterStateCodec.encode(nodes.get(0).node.state().orElseThrow()).length)
                .isLessThan(10_000);
    }

    @Test
    void an_old_context_with_a_retired_actor_still_replaces_what_it_has_seen() {
        List<WorldNode> nodes = cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(200);
        DotSet before = nodes.get(0).put(bucket, "k", "seen").result.history();
        restartUntilRetired(nodes, bucket, before.actors().get(0).incarnation());

        nodes.get(1).write(bucket, "k", Mutation.put(WorldNode.bytes("beside"), DotSet.empty(), 0), 0);
        world.run(500);
        assertThat(nodes.get(2).values(bucket, "k", 0))
                .as("an empty context replaces nothing, not even values of retired actors")
                .containsExactly("beside", "seen");
        nodes.get(1).write(bucket, "k", Mutation.put(WorldNode.bytes("after"), before, 0), 0);
        world.run(500);
        assertThat(nodes.get(2).values(bucket, "k", 0)).containsExactly("after", "beside");
    }

    @Test
    void a_freeze_whose_reports_are_lost_is_lifted_and_retried() {
        List<WorldNode> nodes = cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(200);
        long incarnation = nodes.get(0)
                .put(bucket, "k", "v")
                .result
                .history()
                .actors()
                .get(0)
                .incarnation();
        int[] lost = new int[1];
        world.loses = sent -> {
            boolean report = sent.envelope().message() instanceof RetirementMessage.FreezeReport message
                    && message.freeze() != 0;
            lost[0] += report ? 1 : 0;
            return report;
        };
        for (int i = 0; i < 8; i++) {
            restart(nodes.get(i % 3), bucket, "other");
        }
        world.until(() -> lost[0] > 0);
        world.until(() -> retirements(nodes.get(0)).equals(RetirementState.NONE));
        world.loses = sent -> false;
        restartUntilRetired(nodes, bucket, incarnation);
        assertThat(nodes.get(1).values(bucket, "k", 0)).containsExactly("v");
    }

    @Test
    void a_freeze_has_no_running_incarnation_and_one_id_that_identifies_it() {
        List<WorldNode> nodes = cluster(3);

        List<Long> ended = restartWithoutRetirements(nodes);
        world.until(() -> retirements(nodes.get(0)).freeze().isPresent());

        assertThat(retirements(nodes.get(0)).freeze().orElseThrow().incarnations())
                .doesNotContain(
                        nodes.get(0).node.incarnation(),
                        nodes.get(1).node.incarnation(),
                        nodes.get(2).node.incarnation())
                .filteredOn(incarnation -> !ended.contains(incarnation))
                .hasSize(1);
    }

    @Test
    void the_late_reports_of_an_earlier_attempt_do_not_count() {
        List<WorldNode> nodes = cluster(3);
        world.delays = sent -> sent.is(RetirementMessage.FreezeReport.class) ? 600 * TestWorld.MILLISECOND : 0;
        restartWithoutRetirements(nodes);

        world.run(10_000);
        assertThat(world.sent)
                .noneMatch(sent -> sent.envelope().message() instanceof RetirementMessage.FreezeReportRequest request
                        && request.freeze() != 0);

        world.delays = sent -> 0;
        world.until(() -> retirements(nodes.get(0)).freeze().isPresent());
    }

    /** Returns the incarnations that have ended. */
    private List<Long> restartWithoutRetirements(List<WorldNode> nodes) {
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        List<Long> ended = new ArrayList<>();
        world.loses = sent -> sent.is(RetirementMessage.class);
        for (int i = 0; i < 9; i++) {
            ended.add(nodes.get(i % 3).node.incarnation());
            restart(nodes.get(i % 3), bucket, "k");
        }
        world.loses = sent -> false;
        return ended;
    }

    private void restartUntilRetired(List<WorldNode> nodes, BucketDefinition bucket, long incarnation) {
        for (int i = 0; retirements(nodes.get(0)).retired().retirementOf(incarnation) == 0; i++) {
            assertThat(i).as("restarts until the actor is retired").isLessThan(60);
            restart(nodes.get(i % nodes.size()), bucket, "key" + i % 5);
        }
        world.run(1_000);
    }

    private void restart(WorldNode node, BucketDefinition bucket, String key) {
        node.kill();
        world.run(20);
        node.start();
        world.until(() -> node.ready);
        world.run(400);
        node.put(bucket, key, "x");
        world.run(400);
    }

    private List<WorldNode> cluster(int count) {
        for (int i = 0; i < count; i++) {
            world.node(i).options = config -> config.withNanos(
                            NodeOptions.RETIREMENT_INTERVAL, 400 * TestWorld.MILLISECOND)
                    .with(NodeOptions.RETIREMENT_THRESHOLD, 4)
                    .withNanos(NodeOptions.REPAIR_INTERVAL, 50 * TestWorld.MILLISECOND)
                    .withNanos(NodeOptions.SYNC_INTERVAL, 10 * TestWorld.MILLISECOND);
        }
        return world.cluster(count);
    }

    private static RetirementState retirements(WorldNode node) {
        return node.node.state().orElseThrow().retirement();
    }
}
