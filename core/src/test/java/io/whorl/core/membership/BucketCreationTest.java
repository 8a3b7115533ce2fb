package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.feature.register.replica.RegisterHealth;
import io.whorl.core.message.AgreementMessage;
import io.whorl.core.message.ChangeMessage.ChangeApplied;
import io.whorl.core.message.ChangeMessage.ChangeRequest;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.node.shard.LaneStatus;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A bucket is agreed once, and is the same on all nodes. */
class BucketCreationTest {
    private static final BucketOptions TWO = BucketOptions.builder().replicas(2).build();
    private final TestWorld world = new TestWorld(8);
    private final List<WorldNode> nodes = world.cluster(3);

    @Test
    void any_node_creates_a_bucket_and_all_learn_it() {
        BucketDefinition bucket = nodes.get(2).bucket("b", TWO);
        world.run(100);
        for (WorldNode node : nodes) {
            assertThat(node.node.state().orElseThrow().bucket("b")).contains(bucket);
        }
    }

    @Test
    void creating_a_bucket_again_returns_it_and_different_options_are_rejected() {
        BucketDefinition bucket = nodes.get(1).bucket("b", TWO);
        assertThat(nodes.get(2).bucket("b", TWO)).isEqualTo(bucket);
        assertThat(nodes.get(0).bucket("b", TWO)).isEqualTo(bucket);
        for (WorldNode node : nodes) {
            RecordingCallback<BucketDefinition> other = node.createBucket("b", BucketOptions.defaults());
            world.until(other::isDone);
            assertThat(other.failure.kind()).isEqualTo(FailureType.BUCKET_MISMATCH);
            assertThat(other.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(other.failure.detail()).contains("replicas is 2, but 3 was requested");
        }
    }

    @Test
    void concurrent_creations_agree() {
        List<RecordingCallback<BucketDefinition>> same = new ArrayList<>();
        List<RecordingCallback<BucketDefinition>> others = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            for (WorldNode node : nodes) {
                same.add(node.createBucket("same", TWO));
                others.add(node.createBucket("b" + i, BucketOptions.defaults()));
            }
        }
        world.run(1_000);
        assertThat(same).allMatch(callback -> callback.result.equals(same.get(0).result));
        assertThat(others).allMatch(callback -> callback.result != null);
        assertThat(nodes.get(0).node.state().orElseThrow().buckets()).hasSize(5);
    }

    @Test
    void a_bucket_can_be_created_while_one_of_three_voters_is_down() {
        for (int dead = 0; dead < 3; dead++) {
            nodes.get(dead).kill();
            world.run(10);
            assertThat(nodes.get((dead + 1) % 3).bucket("without-" + dead, TWO)).isNotNull();
            nodes.get(dead).start();
            WorldNode back = nodes.get(dead);
            world.until(() -> back.ready
                    && back.node
                            .state()
                            .equals(nodes.get((back == nodes.get(0) ? 1 : 0))
                                    .node
                                    .state()));
        }
    }

    @Test
    void without_a_majority_of_voters_no_bucket_is_created_but_existing_buckets_still_open() {
        BucketDefinition bucket = nodes.get(1).bucket("b", TWO);
        nodes.get(0).kill();
        nodes.get(2).kill();
        world.run(10);
        RecordingCallback<BucketDefinition> late = nodes.get(1).createBucket("late", TWO);
        world.run(10);
        assertThat(late.failure.kind()).isEqualTo(FailureType.QUORUM_UNAVAILABLE);
        assertThat(late.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(late.failure.detail())
                .contains("2 of its 3 voters")
                .contains(nodes.get(0).id() + " at n0:1")
                .contains("recoverFrom");
        assertThat(nodes.get(1).bucket("b", TWO)).isEqualTo(bucket);
    }

    @Test
    void after_a_lost_message_a_creation_times_out_or_is_decided_by_a_newer_state() {
        world.loses = message -> message.is(AgreementMessage.class);
        RecordingCallback<BucketDefinition> lost = nodes.get(1).createBucket("lost", TWO);
        world.run(5_001);
        assertThat(lost.failure.kind()).isEqualTo(FailureType.TIMED_OUT);
        assertThat(lost.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        world.loses = message -> message.is(ChangeApplied.class);
        RecordingCallback<BucketDefinition> learned = nodes.get(1).createBucket("learnt", TWO);
        world.run(4_000);
        assertThat(learned.result.name()).isEqualTo("learnt");
    }

    @Test
    void registers_that_would_start_without_a_majority_are_created_when_the_lost_slots_are_rebuilt() {
        BucketOptions registers =
                BucketOptions.builder().linearizable().replicas(2).build();
        nodes.get(0).bucket("b", TWO);
        nodes.get(2).kill();
        world.run(10);
        world.loses = message -> message.is(MoveMessage.class);
        RecordingCallback<ClusterState> removal =
                nodes.get(0).change(new ClusterChange.Remove(nodes.get(2).id()));
        world.until(removal::isDone);

        RecordingCallback<BucketDefinition> early = nodes.get(1).createBucket("tokens", registers);
        world.until(early::isDone);

        assertThat(early.failure.kind()).isEqualTo(FailureType.TIMED_OUT);
        assertThat(early.failure.detail()).contains("'tokens'", "majority", "Retry when the moves have ended");
        assertThat(nodes.get(1).bucket("plain", TWO)).isNotNull();

        world.loses = message -> false;
        world.until(() -> nodes.get(1).node.state().orElseThrow().members().size() == 2);
        assertThat(nodes.get(1).bucket("tokens", registers)).isNotNull();
    }

    @Test
    void registers_that_are_created_while_the_end_of_a_move_is_proposed_are_complete_on_the_new_owner() {
        nodes.get(0).bucket("b", BucketOptions.defaults());
        world.holds = message -> message.envelope().message() instanceof ChangeRequest request
                && request.change() instanceof ClusterChange.FinishMoves;
        WorldNode joiner = world.node(3).contacts(nodes.get(0));
        joiner.start();
        world.until(() -> !world.held.isEmpty());

        nodes.get(0).bucket("tokens", BucketOptions.builder().linearizable().build());
        world.until(() -> joiner.node.state().orElseThrow().bucket("tokens").isPresent());
        world.holds = message -> false;
        world.release();
        world.until(() -> joiner.node.state().orElseThrow().layout().target().isEmpty());

        List<LaneStatus> lanes = new ArrayList<>();
        joiner.node.monitor().collectStatus(lanes::add);
        world.until(() -> lanes.size() == joiner.lanes);
        assertThat(lanes)
                .extracting(LaneStatus::registers)
                .containsOnly(new RegisterHealth(List.of(), new TreeMap<>()));
    }

    @Test
    void nodes_converge_on_one_state_despite_heavy_message_loss() {
        for (int seed = 0; seed < 20; seed++) {
            TestWorld lossy = new TestWorld(seed);
            List<WorldNode> three = lossy.cluster(3);
            lossy.jitter = (int) (20 * TestWorld.MILLISECOND);
            lossy.loses = message ->
                    message.is(ClusterMessage.class) && lossy.random().nextInt(3) == 0;
            List<RecordingCallback<BucketDefinition>> callbacks = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                callbacks.add(three.get(i % 3).createBucket("b" + i, TWO));
            }
            lossy.run(5_001);
            lossy.loses = message -> false;
            lossy.run(5_000);
            for (WorldNode node : three) {
                assertThat(node.stopReason).isNull();
                assertThat(node.node.state()).isEqualTo(three.get(0).node.state());
            }
            assertThat(callbacks).allMatch(RecordingCallback::isDone);
            assertThat(callbacks).as("seed %d", seed).anyMatch(callback -> callback.result != null);
        }
    }

    @Test
    void a_voter_sends_no_promise_consent_or_epoch_before_it_is_durable() {
        nodes.get(1).storage.holdsSyncs = true;
        nodes.get(2).storage.holdsSyncs = true;
        RecordingCallback<BucketDefinition> created = nodes.get(0).createBucket("b", TWO);
        world.run(1_000);
        assertThat(created.isDone()).isFalse();
        assertThat(world.sent)
                .noneMatch(message -> message.is(AgreementMessage.Promise.class)
                        || message.is(AgreementMessage.ProposalAccepted.class)
                        || message.envelope().epoch() > 1);
        nodes.get(1).storage.holdsSyncs = false;
        nodes.get(1).storage.finishSyncs();
        world.until(created::isDone);
        assertThat(created.result).isNotNull();
        assertThat(nodes.get(2).node.state().orElseThrow().epoch()).isEqualTo(1);
    }

    @Test
    void a_node_without_a_cluster_creates_nothing() {
        WorldNode alone = world.node(9).contacts(world.node(8), world.node(9));
        alone.start();
        RecordingCallback<BucketDefinition> created = alone.createBucket("b", TWO);
        world.run(10);
        assertThat(created.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }
}
