package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.read.QuorumGet;
import io.whorl.core.feature.scan.QuorumScan.ScanRange;
import io.whorl.core.message.CrossZoneMessage.ZoneRead;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.CandidateRange;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.KeyedMutation;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.ZoneSlots;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.TestWorld.SentMessage;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests local requests for a key whose slot moves within a zone, after its old owner has stopped serving reads. */
class HandoverCheckTest {
    private static final int LOCAL = ReplicaSlots.LOCAL_QUORUM;

    private final TestWorld world = new TestWorld(46);
    private ScriptedEpochs epochs;
    private BucketDefinition bucket;
    private ClusterState moving;
    private Move move;
    private String key;
    private WorldNode outgoing;
    private WorldNode incoming;

    /** The zone's other replica nodes. */
    private List<WorldNode> staying;

    /** Starts two zones, each with one node more than replicas. */
    private void start(int replicasInZone) {
        int count = 2 * (replicasInZone + 1);
        for (int i = 0; i < count; i++) {
            String zone = "z" + i % 2;
            world.node(i).options =
                    config -> config.with(NodeOptions.ZONE, zone).with(NodeOptions.MOVES_AT_ONCE, 1);
        }
        List<WorldNode> nodes = world.cluster(count);
        WorldNode any = nodes.get(0);
        bucket = any.bucket(
                "b", BucketOptions.builder().replicas(2 * replicasInZone).build());
        world.run(3_000);
        assertThat(await(any.write(bucket, "raises the level", put("v"), LOCAL)).failure)
                .isNull();
        world.run(1_000);
        world.loses = ScriptedEpochs.PROGRESS;
        epochs = new ScriptedEpochs(world, nodes);
        moving = beginMove(any.node.state().orElseThrow(), nodes);
        key = epochs.keyOf(move.partition());
        outgoing = epochs.node(move.outgoing().orElseThrow());
        incoming = epochs.node(move.incoming().orElseThrow());
        String zone = moving.zoneOf(outgoing.id());
        assertThat(moving.zoneOf(incoming.id())).isEqualTo(zone);
        staying = ZoneSlots.of(moving, bucket, move.partition(), zone).readers().stream()
                .map(epochs::node)
                .filter(node -> node != outgoing)
                .toList();
        epochs.deliverStateToAll(moving);
        write(outgoing, "old");
        stop(moving);
        nodes.stream()
                .filter(node -> !moving.zoneOf(node.id()).equals(zone))
                .forEach(remote -> nodes.stream()
                        .filter(node -> moving.zoneOf(node.id()).equals(zone))
                        .forEach(node -> world.cut(node, remote)));
    }

    private ClusterState beginMove(ClusterState state, List<WorldNode> nodes) {
        ClusterState leaving =
                state.after(new ClusterChange.Leave(nodes.get(0).id())).state();
        ClusterState begun = leaving.after(
                        new ClusterChange.BeginMoves(nodes.get(2).id(), 1_000))
                .state();
        move = begun.layout().moves().stream()
                .filter(candidate -> candidate.outgoing().isPresent()
                        && candidate.incoming().isPresent()
                        && begun.affectedBuckets(candidate).contains(bucket))
                .findFirst()
                .orElseThrow();
        return begun;
    }

    private void stop(ClusterState state) {
        long slotsEpoch = state.layout().slotChangeEpoch(move.partition());
        outgoing.receive(
                incoming,
                new Envelope(0, state.epoch(), new MoveMessage.SeenSetsRequest(move.partition(), slotsEpoch, true)));
        world.run(100);
    }

    private ClusterChange.MoveId moveId() {
        return new ClusterChange.MoveId(move.partition(), move.startEpoch());
    }

    /** Ends the move on some nodes, and keeps the others from learning of that. */
    private void finishOn(WorldNode... nodes) {
        alsoLose(epochs::isState);
        ClusterState finished =
                moving.after(new ClusterChange.FinishMoves(List.of(moveId()))).state();
        for (WorldNode node : nodes) {
            epochs.deliverState(node, finished);
        }
        world.run(10);
    }

    private void alsoLose(Predicate<SentMessage> messages) {
        world.loses = world.loses.or(messages);
    }

    private <T> RecordingCallback<T> await(RecordingCallback<T> call) {
        world.until(call::isDone);
        return call;
    }

    private static Mutation put(String value) {
        return Mutation.put(WorldNode.bytes(value), 0);
    }

    private void write(WorldNode node, String value) {
        assertThat(await(node.write(bucket, key, put(value), LOCAL)).failure).isNull();
        world.run(10);
    }

    private <T> RecordingCallback<T> submit(WorldNode node, KeyRequest<T> request) {
        RecordingCallback<T> call = new RecordingCallback<>();
        node.node.submit(bucket, request, new CoordinatorOptions(LOCAL, Optional.empty(), WorldNode.TIMEOUT), call);
        return call;
    }

    private KeyRequest.ScanRequest scan() {
        return new KeyRequest.ScanRequest(move.partition(), ScanRange.of(List.of(WorldNode.bytes(key))));
    }

    private KeyRequest.CandidateRequest listKeys() {
        CandidateRange range = new CandidateRange(WorldNode.bytes(key), WorldNode.bytes(key + " "), false, 10);
        return new KeyRequest.CandidateRequest(null, List.of(move.partition()), range, false);
    }

    private KeyRequest.BatchRequest batch(String value) {
        return new KeyRequest.BatchRequest(List.of(new KeyedMutation(WorldNode.bytes(key), put(value))));
    }

    private List<KeyRequest<?>> reads() {
        return List.of(new KeyRequest.ReadRequest(WorldNode.bytes(key)), scan(), listKeys());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void local_requests_whose_quorum_needs_the_stopped_replica_succeed_without_the_other_zone(int replicasInZone) {
        start(replicasInZone);
        if (replicasInZone == 3) {
            staying.get(0).kill();
            world.run(10);
        }
        for (WorldNode node : List.of(outgoing, incoming)) {
            long start = world.now();
            write(node, "put on " + node);
            assertThat(node.values(bucket, key, LOCAL)).containsExactly("put on " + node);
            assertThat(await(submit(node, batch("batch"))).failure).isNull();
            assertThat(node.values(bucket, key, LOCAL)).containsExactly("batch");
            assertThat(await(submit(node, scan())).result.keysWithValue()).isOne();
            assertThat(await(submit(node, listKeys())).result).hasSize(1);
            assertThat(world.now() - start).isLessThan(100 * TestWorld.MILLISECOND);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void no_read_misses_a_write_that_has_bypassed_the_stopped_replica(int replicasInZone) {
        start(replicasInZone);
        WorldNode reader = outgoing;
        if (replicasInZone == 1) {
            finishOn(incoming);
        } else {
            // The two replicas that are left in the old epoch are a majority of the old slots.
            reader = staying.get(1);
            finishOn(incoming, staying.get(0));
            world.cut(staying.get(0), reader);
            world.cut(staying.get(0), outgoing);
        }
        write(incoming, "new");

        for (KeyRequest<?> read : reads()) {
            assertThat(await(submit(outgoing, read)).result).isNull();
            assertThat(await(submit(reader, read)).result).isNull();
        }

        world.loses = ScriptedEpochs.PROGRESS;
        assertThat(reader.values(bucket, key, LOCAL)).containsExactly("new");
    }

    @Test
    void a_write_after_the_end_of_the_move_is_left_to_the_new_owner() {
        start(1);
        finishOn(incoming);
        incoming.clockOffset = 30_000;
        write(incoming, "from a clock that is ahead");
        world.loses = ScriptedEpochs.PROGRESS;

        write(outgoing, "newest");

        assertThat(incoming.values(bucket, key, LOCAL)).containsExactly("newest");
    }

    @Test
    void a_write_is_not_applied_while_the_new_owner_does_not_respond() {
        start(1);
        alsoLose(sent -> sent.from() == incoming && sent.is(ReplicaMessage.ReadResponse.class));

        for (WorldNode node : List.of(outgoing, incoming)) {
            assertThat(await(node.write(bucket, key, put("new"), LOCAL)).failure)
                    .isNotNull();
            assertThat(await(submit(node, batch("new"))).failure).isNotNull();
        }
        Failure failure = await(outgoing.write(bucket, key, put("new"), LOCAL)).failure;

        assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(failure.detail()).contains("new owner", incoming.id().toString());
        world.loses = ScriptedEpochs.PROGRESS;
        assertThat(outgoing.values(bucket, key, LOCAL)).containsExactly("old");
    }

    @Test
    void a_lost_check_is_repeated() {
        start(1);
        alsoLose(sent -> sent.to() == incoming && sent.is(ReplicaMessage.Read.class));
        RecordingCallback<ReadResult> read = outgoing.read(bucket, key, LOCAL);
        world.run(100);
        assertThat(read.isDone()).isFalse();

        world.loses = ScriptedEpochs.PROGRESS;

        assertThat(await(read).failure).isNull();
    }

    @Test
    void a_quorum_of_all_zones_does_not_count_the_stopped_replica() {
        start(1);

        RecordingCallback<ReadResult> read = await(outgoing.read(bucket, key, 1));

        assertThat(read.failure).isNotNull();
        assertThat(read.result).isNull();
    }

    @Test
    void a_read_for_a_coordinator_in_another_zone_does_not_count_the_stopped_replica() {
        start(1);
        ReplicaId id = new ReplicaId(bucket.number(), move.partition());
        RequestParameters params =
                RequestParameters.ofReplicas(id, bucket, WorldNode.bytes(key), LOCAL, world.now() + WorldNode.TIMEOUT);
        RecordingCallback<ZoneRead> read = new RecordingCallback<>();

        QuorumGet.readZone(outgoing.node.shards().owning(move.partition()).context, params, read);

        assertThat(await(read).failure).isNotNull();
    }

    @Test
    void the_end_of_the_move_does_not_confirm_a_check() {
        start(1);
        alsoLose(sent -> sent.is(ReplicaMessage.Read.class));
        RequestParameters params = RequestParameters.ofReplicas(
                new ReplicaId(bucket.number(), move.partition()),
                bucket,
                WorldNode.bytes(key),
                LOCAL,
                world.now() + WorldNode.TIMEOUT);
        RecordingCallback<Boolean> check = new RecordingCallback<>();
        HandoverCheck.beforeWrite(outgoing.node.shards().owning(move.partition()).context, params, check);

        finishOn(outgoing);

        assertThat(check.result).isFalse();
    }

    @Test
    void a_write_is_checked_again_if_the_slots_change_and_the_move_continues() {
        start(1);
        alsoLose(sent -> sent.is(ReplicaMessage.Read.class));
        RecordingCallback<WriteResult> write = outgoing.write(bucket, key, put("new"), LOCAL);
        world.run(10);
        NodeId remote = moving.ring().preferenceList(move.partition()).stream()
                .filter(node -> !moving.zoneOf(node).equals(moving.zoneOf(outgoing.id())))
                .findFirst()
                .orElseThrow();

        epochs.deliverState(
                outgoing, moving.after(new ClusterChange.Remove(remote)).state());

        assertThat(await(write).result).isNull();
        assertThat(write.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }
}
