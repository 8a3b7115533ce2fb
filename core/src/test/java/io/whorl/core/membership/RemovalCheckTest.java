package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.ChangeMessage;
import io.whorl.core.message.ChangeMessage.ChangeRequest;
import io.whorl.core.message.ClusterMessage.DiscoverCluster;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.Departures;
import io.whorl.core.ring.state.Safeguard;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that two changes do not cost registers their majority, although each was safe when it was requested. */
class RemovalCheckTest {
    private final TestWorld world = new TestWorld(11);
    private final List<WorldNode> nodes = world.cluster(5);
    private final BucketDefinition registers =
            nodes.get(0).bucket("b", BucketOptions.builder().linearizable().build());

    /** The voter that every node asks first. */
    private final WorldNode voter =
            node(nodes.get(0).node.state().orElseThrow().voters().get(0));

    private final List<WorldNode> replicaNodes = replicaNodesWithoutVoter();
    private final WorldNode requester = replicaNodes.get(0);
    private final WorldNode absent = replicaNodes.get(1);
    private final WorldNode lost = replicaNodes.get(2);

    @Test
    void a_delayed_automatic_removal_is_refused_after_another_removal() {
        enableAutomaticRemoval();
        world.loses = message -> message.is(MoveMessage.class);
        absent.kill();

        overtakeRequestWithRemoval();

        assertThat(state().removed()).containsExactly(lost.id());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_delayed_replacement_at_the_same_address_is_refused_after_another_removal(boolean hasRegisters) {
        if (!hasRegisters) {
            voter.bucket("values", BucketOptions.defaults());
            voter.change(new ClusterChange.DropBucket(registers.number()));
        }
        world.run(10_000);
        world.loses = message ->
                message.is(MoveMessage.class) || (message.is(DiscoverCluster.class) && message.to() != requester);
        absent.kill();
        absent.storage = new TestStorage();
        absent.contacts(requester).start();

        overtakeRequestWithRemoval();

        assertThat(state().removed()).containsExactly(lost.id());
    }

    @Test
    void a_cut_link_between_the_voter_and_a_remaining_replica_does_not_prevent_a_removal() {
        enableAutomaticRemoval();
        world.cut(voter, lost);

        absent.kill();
        world.run(60_000);

        assertThat(state().removed()).containsExactly(absent.id());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_old_owner_of_a_slot_is_not_excluded_after_a_removal(boolean areQueuedTogether) {
        world.loses = message -> message.is(MoveMessage.class);
        absent.change(new ClusterChange.Leave(absent.id()));
        world.run(5_000);
        Move move = state().layout().moves().stream()
                .filter(any -> !any.involves(lost.id())
                        && state().slots(registers, any.partition()).isReader(lost.id()))
                .findFirst()
                .orElseThrow();
        lost.kill();
        world.run(100);

        if (areQueuedTogether) {
            voter.change(new ClusterChange.CreateBucket("ahead", BucketOptions.defaults()));
        }
        voter.change(new ClusterChange.Remove(lost.id()));
        world.until(() -> areQueuedTogether || state().removed().contains(lost.id()));
        RecordingCallback<ClusterState> exclusion = voter.change(
                new ClusterChange.ExcludeSource(new ClusterChange.MoveId(move.partition(), move.startEpoch())));
        world.run(5_000);

        assertThat(state().slots(registers, move.partition()).readers()).hasSize(2);
        assertThat(exclusion.failure.detail()).contains("cannot be rebuilt without member");
    }

    @Test
    void a_removal_does_not_share_the_epoch_of_an_earlier_change() {
        world.loses = message -> message.is(MoveMessage.class);
        lost.kill();
        world.run(100);

        voter.change(new ClusterChange.CreateBucket("ahead", BucketOptions.defaults()));
        RecordingCallback<ClusterState> earlier =
                voter.change(new ClusterChange.CreateBucket("earlier", BucketOptions.defaults()));
        voter.change(new ClusterChange.Remove(lost.id()));
        world.until(() -> state().removed().contains(lost.id()));

        assertThat(earlier.result.removed()).isEmpty();
    }

    @Test
    void the_voter_does_not_count_the_replicas_of_a_member_that_has_closed_since_the_request() {
        enableAutomaticRemoval();
        absent.kill();
        holdRequest();

        lost.drainAndExit();
        world.until(() -> !lost.isAlive());
        releaseRequest();

        assertThat(state().removed()).isEmpty();
    }

    @Test
    void a_silent_member_is_not_removed_if_the_cluster_has_shrunk_to_two_since_the_request() {
        ClusterState pair = ClusterState.bootstrap(
                        state().id(), "pair", state().members().subList(0, 2), 8, List.of())
                .after(new ClusterChange.CreateBucket("b", BucketOptions.defaults()))
                .state();
        ClusterChange removal = new ClusterChange.Remove(pair.memberIds().get(1));

        assertThat(RemovalCheck.objection(pair, removal, Safeguard.WRITES, Departures.NONE)
                        .orElseThrow()
                        .detail())
                .contains("on two members");
    }

    @Test
    void an_admission_has_its_own_epoch_if_it_may_give_up_a_member() {
        ClusterChange admission =
                new ClusterChange.Admit(Member.of(new NodeId(9), new Address("n9", 1)), Optional.empty());
        assertThat(RemovalCheck.needsOwnEpoch(admission, voter.node.monitor().departures()))
                .isFalse();

        absent.kill();
        world.run(100);

        assertThat(RemovalCheck.needsOwnEpoch(admission, voter.node.monitor().departures()))
                .isTrue();
    }

    @Test
    void a_removal_does_not_share_the_epoch_of_a_later_change() {
        lost.kill();
        world.run(100);

        voter.change(new ClusterChange.CreateBucket("ahead", BucketOptions.defaults()));
        RecordingCallback<ClusterState> removal = voter.change(new ClusterChange.Remove(lost.id()));
        voter.change(new ClusterChange.CreateBucket("later", BucketOptions.defaults()));
        world.until(removal::isDone);

        assertThat(removal.result.bucket("later")).isEmpty();
    }

    @Test
    void the_exclusion_of_an_old_owner_has_its_own_epoch() {
        assertThat(RemovalCheck.needsOwnEpoch(
                        new ClusterChange.ExcludeSource(new ClusterChange.MoveId(0, 1)), Departures.NONE))
                .isTrue();
    }

    @Test
    void a_voter_does_not_propose_its_own_removal() {
        voter.receive(
                requester,
                new Envelope(0, state().epoch(), new ChangeRequest(1, new ClusterChange.Remove(voter.id()))));
        world.run(1_000);

        assertThat(world.sent)
                .anyMatch(message -> message.envelope().message() instanceof ChangeMessage.ChangeFailed failed
                        && failed.failure().detail().contains("is not lost"));
    }

    private void enableAutomaticRemoval() {
        requester.kill();
        requester.options = config -> config.with(NodeOptions.REMOVE_AFTER, Duration.ofSeconds(1));
        requester.start();
        world.run(10_000);
    }

    /** Holds back the request to give up {@link #absent} until {@link #lost} has been removed. */
    private void overtakeRequestWithRemoval() {
        holdRequest();
        lost.kill();
        world.run(100);
        voter.change(new ClusterChange.Remove(lost.id()));
        world.until(() -> state().removed().contains(lost.id()));
        releaseRequest();
    }

    private void holdRequest() {
        world.holds = message -> message.envelope().message() instanceof ChangeRequest request
                && request.change().lostMember().isPresent();
        world.until(() -> !world.held.isEmpty());
    }

    private void releaseRequest() {
        world.holds = message -> false;
        world.release();
        world.run(20_000);
    }

    /** Returns the replica nodes of one partition, with any voters first. */
    private List<WorldNode> replicaNodesWithoutVoter() {
        world.run(1_000);
        return IntStream.range(0, state().ring().partitions())
                .mapToObj(partition -> state().slots(registers, partition).readers())
                .filter(ids -> !ids.contains(voter.id()))
                .findFirst()
                .orElseThrow()
                .stream()
                .sorted(Comparator.comparing(id -> !state().voters().contains(id)))
                .map(this::node)
                .toList();
    }

    private WorldNode node(NodeId id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    private ClusterState state() {
        return voter.node.state().orElseThrow();
    }
}
