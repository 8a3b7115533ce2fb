package io.whorl.core.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.NodeEvent;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.LivenessMessage;
import io.whorl.core.message.LivenessMessage.PeerStatus;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.meter.Counter;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a whole node reacts to the findings of its failure detector. */
class FailureDetectorHostTest {

    private static PeerStatus statusOf(WorldNode observer, WorldNode subject) {
        return observer.node.monitor().liveness().stream()
                .filter(member -> member.member().equals(subject.id()))
                .findFirst()
                .orElseThrow()
                .status();
    }

    @Test
    void a_crashed_node_is_suspected_then_declared_dead_and_returns_as_a_new_incarnation() {
        TestWorld world = new TestWorld(1);
        List<WorldNode> nodes = world.cluster(4);
        WorldNode victim = nodes.get(3);
        WorldNode observer = nodes.get(0);
        world.run(3_000);
        assertThat(observer.node.monitor().liveness()).hasSize(3).allSatisfy(member -> {
            assertThat(member.status()).isEqualTo(PeerStatus.ALIVE);
            assertThat(member.roundTripNanos()).isPositive();
        });

        victim.crash();
        world.until(() -> statusOf(observer, victim) == PeerStatus.DEAD);
        victim.start();
        world.until(() -> statusOf(observer, victim) == PeerStatus.ALIVE);

        String name = victim.id().toString();
        assertThat(observer.events)
                .containsSubsequence(
                        new NodeEvent.MemberSuspected(name),
                        new NodeEvent.MemberDied(name),
                        new NodeEvent.MemberReturned(name));
        assertThat(observer.node.state().orElseThrow().members()).hasSize(4);
    }

    @Test
    void a_connected_but_silent_node_is_unreachable_until_it_responds_again() {
        TestWorld world = new TestWorld(2);
        List<WorldNode> nodes = world.cluster(4);
        BucketDefinition bucket =
                nodes.get(0).bucket("b", BucketOptions.builder().replicas(3).build());
        WorldNode silent = nodes.get(3);
        WorldNode observer = nodes.get(0);
        world.loses = message -> message.from() == silent || message.to() == silent;
        world.until(() -> statusOf(observer, silent) == PeerStatus.DEAD);
        assertThat(observer.node.isReachable(silent.id())).isFalse();
        assertThat(statusOf(silent, observer))
                .as("an isolated node declares no member dead")
                .isEqualTo(PeerStatus.SUSPECT);
        for (int i = 0; i < 20; i++) {
            assertThat(nodes.get(1).put(bucket, "key " + i, "value").failure).isNull();
        }

        world.loses = message -> false;
        world.until(() -> nodes.stream()
                .allMatch(viewer -> nodes.stream()
                        .allMatch(other -> viewer == other || statusOf(viewer, other) == PeerStatus.ALIVE)));
        assertThat(observer.node.isReachable(silent.id())).isTrue();
        assertThat(silent.values(bucket, "key 7", 3)).containsExactly("value");
    }

    @Test
    void a_peer_is_probed_at_once_when_a_request_to_it_times_out() {
        TestWorld world = new TestWorld(3);
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket =
                nodes.get(0).bucket("b", BucketOptions.builder().replicas(3).build());
        world.run(2_000);
        world.loses = message -> message.envelope().message() instanceof ReplicaMessage.Acknowledge;
        RecordingCallback<WriteResult> callback = nodes.get(0).write(bucket, "key", Mutation.put(new byte[1], 0), 3);
        world.until(callback::isDone);
        int before = world.sent.size();
        world.until(() -> world.sent.stream()
                        .skip(before)
                        .filter(message -> message.from() == nodes.get(0) && message.is(LivenessMessage.Ping.class))
                        .count()
                == 2);
        assertThat(callback.failure).isNotNull();
        assertThat(nodes.get(0).node.meters().get(Counter.MEMBERS_SUSPECTED)).isZero();
    }

    @Test
    void a_new_epoch_reaches_a_member_that_missed_the_update() {
        TestWorld world = new TestWorld(4);
        List<WorldNode> nodes = world.cluster(3);
        world.run(1_000);
        world.loses = message -> message.is(ClusterMessage.StateUpdate.class);
        nodes.get(0).bucket("b", BucketOptions.builder().replicas(3).build());
        world.run(100);
        world.loses = message -> false;
        world.until(() -> nodes.stream()
                .allMatch(member -> member.node.state().orElseThrow().epoch() == 2));
    }

    @Test
    void a_single_node_sends_no_probes() {
        TestWorld world = new TestWorld(5);
        WorldNode alone = world.cluster(1).get(0);
        world.run(10_000);
        assertThat(alone.node.monitor().liveness()).isEmpty();
        assertThat(world.sent).isEmpty();
    }
}
