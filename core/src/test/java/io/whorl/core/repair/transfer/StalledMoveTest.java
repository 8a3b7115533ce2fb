package io.whorl.core.repair.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Quorums;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.HintMessage;
import io.whorl.core.message.HintMessage.StoreHint;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.message.RegisterMessage;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterChange.ChangeBucket;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests moves that wait for nodes which stay down, or come back with less data. */
class StalledMoveTest {
    private static final long SECOND = 1_000 * TestWorld.MILLISECOND;

    private final TestWorld world = new TestWorld(11);
    private List<WorldNode> nodes;
    private BucketDefinition bucket;

    private void bootstrap(int count, BucketOptions options) {
        for (int i = 0; i < count; i++) {
            world.node(i).options = config -> config.withNanos(NodeOptions.EXCLUDE_AFTER, SECOND);
        }
        nodes = world.cluster(count);
        bucket = nodes.get(0).bucket("b", options);
        world.run(3_000);
    }

    private static BucketOptions strict(int replicas) {
        return BucketOptions.builder()
                .replicas(replicas)
                .readQuorum(2)
                .writeQuorum(2)
                .quorums(Quorums.STRICT)
                .build();
    }

    private void change(WorldNode by, ClusterChange change) {
        RecordingCallback<ClusterState> answer = new RecordingCallback<>();
        by.node.changeSubmitter().change(change, 10 * SECOND, answer);
        world.until(answer::isDone);
        assertThat(answer.failure).isNull();
    }

    private ClusterState state(WorldNode node) {
        return node.node.state().orElseThrow();
    }

    private String keyOf(int partition) {
        int partitions = state(nodes.get(0)).ring().partitions();
        int i = 0;
        while (KeyHash.partition(KeyHash.of(WorldNode.bytes("k" + i)), partitions) != partition) {
            i++;
        }
        return "k" + i;
    }

    private Optional<Move> move(WorldNode seenBy, MovePhase phase, NodeId outgoing) {
        return state(seenBy).layout().moves().stream()
                .filter(move -> move.phase() == phase
                        && move.outgoing().filter(outgoing::equals).isPresent())
                .findFirst();
    }

    @Test
    void writes_continue_when_the_owner_of_a_slot_being_removed_dies() {
        bootstrap(3, strict(3));
        WorldNode lost = nodes.get(2);
        NodeId lostId = lost.id();
        world.loses = message -> message.is(MoveMessage.class);
        change(nodes.get(0), new ChangeBucket("b", strict(2)));
        world.until(() -> move(nodes.get(0), MovePhase.REMOVING, lostId).isPresent());
        int partition =
                move(nodes.get(0), MovePhase.REMOVING, lostId).orElseThrow().partition();
        lost.kill();
        world.until(() -> move(nodes.get(0), MovePhase.REMOVING, lostId).isEmpty());
        world.run(1_000);
        assertThat(nodes.get(0).put(bucket, keyOf(partition), "v").failure).isNull();
        world.loses = message -> false;
        lost.start();
        world.until(() -> state(nodes.get(0)).layout().resizes().isEmpty()
                && state(nodes.get(0)).layout().moves().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"1, 3, 2", "2, 3, 2", "3, 3, 3", "3, 1, 1"})
    void writes_that_need_a_joining_node_continue_soon_after_it_dies(int members, int replicas, int writeQuorum) {
        WorldNode joiner = killWhileJoining(
                members,
                BucketOptions.builder()
                        .replicas(replicas)
                        .writeQuorum(writeQuorum)
                        .quorums(Quorums.STRICT)
                        .build());
        WorldNode first = nodes.get(0);
        List<String> keys = IntStream.range(0, state(first).ring().partitions())
                .mapToObj(this::keyOf)
                .toList();
        keys.forEach(key -> assertThat(first.put(bucket, key, "v").failure).isNull());

        world.loses = message -> false;
        joiner.start();
        world.until(() -> state(first).layout().target().isEmpty()
                && state(first).layout().moves().isEmpty());
        world.run(1_000);
        keys.forEach(key -> assertThat(joiner.values(bucket, key, 1)).containsExactly("v"));
    }

    @Test
    void a_joining_node_that_no_write_needs_gets_time_to_restart() {
        killWhileJoining(3, strict(3));
        world.run(20_000);
        assertThat(state(nodes.get(0)).layout().moves()).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "2, 1"})
    void no_write_fails_when_a_joining_node_freezes(int members, int writer) {
        WorldNode joiner = beginJoin(members, strict(3));
        WorldNode node = nodes.get(writer);
        String key = keyOf(state(node).layout().moves().get(0).partition());
        world.holds = message -> message.to() == joiner || message.from() == joiner;

        RecordingCallback<WriteResult> write = node.write(bucket, key, Mutation.delete(), 0);
        world.run(2_500);
        assertThat(write.result).isNotNull();

        world.loses = message -> false;
        world.holds = message -> false;
        world.release();
        world.until(() -> state(node).layout().target().isEmpty()
                && state(node).layout().moves().isEmpty());
    }

    @Test
    void a_joining_node_that_pauses_again_and_again_keeps_its_moves_in_the_end() {
        WorldNode joiner = beginJoin(2, strict(3));
        WorldNode node = nodes.get(0);
        // The joiner has to drop the copy of an aborted move before the next one begins.
        world.loses = message -> message.envelope().message() instanceof MoveMessage query
                && state(node).layout().move(query.partition()).isPresent();
        List<Boolean> kept = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            Move move = state(node).layout().moves().get(0);
            world.holds = message -> message.to() == joiner || message.from() == joiner;
            node.write(bucket, keyOf(move.partition()), Mutation.delete(), 0);
            world.run(2_500);
            world.holds = message -> false;
            world.release();
            world.run(15_000);
            kept.add(state(node).layout().moves().contains(move));
        }

        assertThat(kept).startsWith(false).endsWith(true);
    }

    /** Returns a second after the node has died. */
    private WorldNode killWhileJoining(int members, BucketOptions options) {
        WorldNode joiner = beginJoin(members, options);
        joiner.kill();
        world.run(1_000);
        return joiner;
    }

    /** Uses the default timers, and keeps the moves from ending. */
    private WorldNode beginJoin(int members, BucketOptions options) {
        nodes = world.cluster(members);
        bucket = nodes.get(0).bucket("b", options);
        world.loses = message -> message.is(MoveMessage.class);
        WorldNode joiner = world.node(members);
        joiner.contacts(nodes.get(0), joiner).start();
        world.until(() -> !state(nodes.get(0)).layout().moves().isEmpty());
        world.run(1_000);

        return joiner;
    }

    @Test
    void reads_continue_while_a_copied_slot_waits_for_its_registers() {
        bootstrap(4, strict(3));
        assertReadsContinueWithoutRegisters(new ClusterChange.Leave(nodes.get(3).id()), MovePhase.COPYING);
    }

    @Test
    void reads_continue_while_a_slot_being_removed_waits_for_its_registers() {
        bootstrap(4, strict(3));
        assertReadsContinueWithoutRegisters(new ChangeBucket("registers", linearizable(2)), MovePhase.REMOVING);
    }

    private static BucketOptions linearizable(int replicas) {
        return BucketOptions.builder().replicas(replicas).linearizable().build();
    }

    /** A stop applies to all buckets of a partition, so the registers of one could block the reads of the others. */
    private void assertReadsContinueWithoutRegisters(ClusterChange change, MovePhase phase) {
        WorldNode reader = nodes.get(0);
        reader.bucket("registers", linearizable(3));
        List<String> keys = IntStream.range(0, state(reader).ring().partitions())
                .mapToObj(this::keyOf)
                .toList();
        keys.forEach(key -> reader.put(bucket, key, "v"));
        world.run(3_000);

        world.loses = message -> message.is(RegisterMessage.class);
        change(reader, change);
        world.run(10_000);
        assertThat(state(reader).layout().moves()).anyMatch(move -> move.phase() == phase);
        keys.forEach(key -> assertThat(reader.values(bucket, key, 3)).containsExactly("v"));

        world.loses = message -> false;
        world.until(() -> state(reader).layout().moves().isEmpty());
    }

    @Test
    void a_node_without_data_learns_that_it_was_excluded() {
        bootstrap(4, strict(3));
        WorldNode away = nodes.get(3);
        NodeId awayId = away.id();
        world.isolate(away);
        change(nodes.get(0), new ClusterChange.Leave(awayId));
        world.until(() -> move(nodes.get(0), MovePhase.EXCLUDED, awayId).isPresent());
        world.loses = message -> message.is(MoveMessage.SeenSetsResponse.class);
        world.heal();
        world.until(() -> move(away, MovePhase.EXCLUDED, awayId).isPresent());

        world.loses = message -> false;
        world.until(() -> state(nodes.get(0)).member(awayId).isEmpty());
    }

    /** The other replica may never return, and the source is then the only node that has some acknowledged writes. */
    @Test
    void a_source_is_not_excluded_while_a_replica_that_the_rebuild_needs_is_down() {
        bootstrap(5, strict(3));
        WorldNode source = nodes.get(4);
        NodeId sourceId = source.id();
        world.loses = message -> message.is(MoveMessage.class);
        change(nodes.get(0), new ClusterChange.Leave(sourceId));
        world.until(() -> move(nodes.get(0), MovePhase.COPYING, sourceId).isPresent());
        Move move = move(nodes.get(0), MovePhase.COPYING, sourceId).orElseThrow();
        WorldNode driver = nodes.stream()
                .filter(node -> move.incoming().orElseThrow().equals(node.id()))
                .findFirst()
                .orElseThrow();
        WorldNode otherReplica = nodes.stream()
                .filter(node -> node != source
                        && state(source).slots(bucket, move.partition()).isReader(node.id()))
                .findFirst()
                .orElseThrow();

        source.kill();
        otherReplica.kill();
        world.run(10_000);
        assertThat(state(driver).layout().move(move.partition())).contains(move);

        otherReplica.start();
        world.until(() -> state(driver)
                .layout()
                .move(move.partition())
                .filter(current -> current.phase() == MovePhase.EXCLUDED)
                .isPresent());
    }

    /**
     * No other node has the excluded node's last writes. It must open its former replicas, or it would report them as
     * dropped without handing them on.
     */
    @Test
    void an_excluded_node_hands_on_its_former_replicas_after_a_restart() {
        bootstrap(4, strict(3));
        WorldNode away = nodes.get(3);
        NodeId awayId = away.id();
        world.loses = message -> message.from() == away
                && (message.is(ReplicaMessage.class)
                        || message.is(RepairMessage.class)
                        || message.is(HintMessage.class));
        List<String> keys = new ArrayList<>();
        for (int partition = 0; partition < state(away).ring().partitions(); partition++) {
            if (state(away).slots(bucket, partition).isReader(awayId)) {
                keys.add(keyOf(partition));
                away.put(bucket, keyOf(partition), "only here");
            }
        }
        away.kill();
        world.loses = message -> message.is(MoveMessage.SeenSetsResponse.class);
        change(nodes.get(0), new ClusterChange.Leave(awayId));
        world.until(() -> move(nodes.get(0), MovePhase.EXCLUDED, awayId).isPresent());
        int excluded =
                move(nodes.get(0), MovePhase.EXCLUDED, awayId).orElseThrow().partition();
        away.start();
        world.until(() -> away.ready && move(away, MovePhase.EXCLUDED, awayId).isPresent());
        away.kill();
        away.start();
        world.until(() -> away.ready);
        assertThat(away.replicas()).noneMatch(replica -> replica.replica().partition() == excluded);

        world.loses = message -> false;
        world.until(() -> state(nodes.get(0)).member(awayId).isEmpty());
        assertThat(keys)
                .isNotEmpty()
                .allSatisfy(
                        key -> assertThat(nodes.get(0).values(bucket, key, 2)).containsExactly("only here"));
    }

    @Test
    void an_excluded_node_erases_the_replicas_that_it_has_not_opened_when_their_bucket_is_dropped() {
        bootstrap(4, strict(3));
        WorldNode away = nodes.get(3);
        NodeId awayId = away.id();
        // The second bucket keeps the move from ending with the drop.
        nodes.get(0).bucket("other", strict(3));
        IntStream.range(0, state(away).ring().partitions())
                .forEach(partition -> away.put(bucket, keyOf(partition), "v"));
        away.kill();
        world.loses = message -> message.is(MoveMessage.SeenSetsResponse.class);
        change(nodes.get(0), new ClusterChange.Leave(awayId));
        world.until(() -> move(nodes.get(0), MovePhase.EXCLUDED, awayId).isPresent());
        away.start();
        world.until(() -> away.ready && move(away, MovePhase.EXCLUDED, awayId).isPresent());
        away.kill();
        away.start();
        world.until(() -> away.ready);
        assertThat(away.storage.entries(Space.RECORDS)).isNotEmpty();

        change(nodes.get(0), new ClusterChange.DropBucket(bucket.number()));
        world.run(5_000);

        assertThat(away.storage.entries(Space.RECORDS)).isEmpty();
    }

    @Test
    void a_leaving_node_stays_a_member_until_its_last_hint_is_delivered() {
        bootstrap(
                4,
                BucketOptions.builder().replicas(2).readQuorum(1).writeQuorum(1).build());
        WorldNode leaving = nodes.get(3);
        WorldNode target = nodes.get(2);
        NodeId leavingId = leaving.id();
        target.kill();
        world.run(500);
        for (int i = 0; i < 60; i++) {
            leaving.put(bucket, "k" + i, "v" + i);
        }
        world.loses = message -> message.is(HintMessage.HandoffRequest.class);
        target.start();
        world.until(() -> target.ready);
        assertThat(leaving.node.monitor().hintBudget().bytes()).isPositive();
        change(nodes.get(0), new ClusterChange.Leave(leavingId));
        world.until(() -> state(nodes.get(0)).layout().target().isEmpty()
                && state(nodes.get(0)).layout().moves().isEmpty()
                && state(nodes.get(0)).layout().formerReplicas().isEmpty());
        world.run(5_000);
        assertThat(state(nodes.get(0)).member(leavingId)).isPresent();
        world.loses = message -> false;
        world.until(() -> state(nodes.get(0)).member(leavingId).isEmpty());
    }

    @Test
    void a_leaving_node_rejects_hints_from_a_sender_that_is_unaware_of_the_leave() {
        bootstrap(
                4,
                BucketOptions.builder().replicas(2).readQuorum(1).writeQuorum(1).build());
        WorldNode leaving = nodes.get(3);
        world.loses = message -> message.is(MoveMessage.class);
        change(nodes.get(0), new ClusterChange.Leave(leaving.id()));
        world.run(500);
        leaving.receive(
                nodes.get(0),
                new Envelope(
                        0,
                        state(nodes.get(0)).epoch(),
                        new StoreHint(
                                77,
                                new ReplicaId(bucket.number(), 0),
                                bucket.fingerprint(),
                                nodes.get(1).id(),
                                WorldNode.bytes("k"),
                                Record.empty(),
                                DotSet.empty(),
                                DotSet.empty(),
                                SECOND,
                                false)));
        world.run(500);
        assertThat(world.sent)
                .anyMatch(message -> message.from() == leaving
                        && message.envelope().message() instanceof ReplicaMessage.RequestRejected rejection
                        && rejection.reason() == RejectionReason.CLOSING);
        assertThat(leaving.node.monitor().hintBudget().bytes()).isZero();
    }

    @Test
    void a_replica_that_is_behind_and_a_slot_that_is_rebuilt_from_it_do_not_wait_for_each_other() {
        bootstrap(4, strict(3));
        for (int i = 0; i < 30; i++) {
            assertThat(nodes.get(0).put(bucket, "k" + i, "v" + i).failure).isNull();
        }
        world.run(10_000);
        WorldNode lost = nodes.get(3);
        NodeId lostId = lost.id();
        lost.kill();
        world.run(1_000);
        world.loses = message -> message.is(MoveMessage.class);
        change(nodes.get(0), new ClusterChange.Remove(lostId));
        world.until(() -> move(nodes.get(0), MovePhase.EXCLUDED, lostId).isPresent());
        nodes.get(2).crash();
        nodes.get(2).start();
        world.until(() -> nodes.get(2).ready);
        world.loses = message -> false;
        world.until(() -> state(nodes.get(0)).layout().target().isEmpty()
                && state(nodes.get(0)).layout().moves().isEmpty());
        world.run(5_000);
        for (int i = 0; i < 30; i++) {
            assertThat(nodes.get(2).values(bucket, "k" + i, 3)).containsExactly("v" + i);
        }
    }

    @Test
    void a_former_owner_takes_its_slot_back_when_the_only_replica_is_lost() {
        bootstrap(3, BucketOptions.builder().replicas(1).build());
        WorldNode first = nodes.get(0);
        List<String> keys = IntStream.range(0, state(first).ring().partitions())
                .mapToObj(this::keyOf)
                .toList();
        keys.forEach(key -> first.put(bucket, key, "kept"));
        WorldNode lost = world.node(3);
        world.loses = message -> message.from() == lost && message.is(MoveMessage.SeenSetsResponse.class);
        lost.contacts(first, lost).start();
        world.until(() -> !state(first).layout().formerReplicas().isEmpty());
        NodeId lostId = lost.id();

        lost.kill();
        change(first, new ClusterChange.Remove(lostId));

        world.until(() -> state(first).member(lostId).isEmpty()
                && state(first).layout().formerReplicas().isEmpty());
        assertThat(keys)
                .allSatisfy(key -> assertThat(first.values(bucket, key, 1)).containsExactly("kept"));
    }

    @Test
    void a_former_replica_is_kept_until_the_only_remaining_replica_is_scrubbed() {
        bootstrap(3, BucketOptions.builder().replicas(1).build());
        WorldNode first = nodes.get(0);
        List<String> keys = IntStream.range(0, state(first).ring().partitions())
                .mapToObj(this::keyOf)
                .toList();
        keys.forEach(key -> first.put(bucket, key, "kept"));
        WorldNode newOwner = world.node(3);
        world.loses = message -> message.to() == newOwner && message.is(MoveMessage.SeenSetsRequest.class);
        newOwner.contacts(first, newOwner).start();
        world.until(() -> !state(first).layout().formerReplicas().isEmpty());
        world.run(5_000);
        assertThat(newOwner.storage.entries(Space.RECORDS)).isNotEmpty();
        newOwner.storage.entries(Space.RECORDS).values().forEach(stored -> stored[9] ^= 4);

        world.loses = message -> false;
        world.run(10_000);
        // No peer can supply the writes made after the move.
        newOwner.node.changeSubmitter().acceptLoss(bucket, OptionalInt.empty(), count -> {});

        world.until(() -> state(first).layout().formerReplicas().isEmpty());
        assertThat(keys)
                .allSatisfy(key -> assertThat(first.values(bucket, key, 1)).containsExactly("kept"));
    }

    @Test
    void a_dead_joining_node_does_not_block_the_writes_of_a_later_bucket() {
        WorldNode joiner = beginJoin(3, strict(3));
        nodes.get(0)
                .bucket(
                        "later",
                        BucketOptions.builder()
                                .writeQuorum(3)
                                .quorums(Quorums.STRICT)
                                .build());

        joiner.kill();
        world.run(2_000);

        assertThat(state(nodes.get(0)).layout().moves()).isEmpty();
    }
}
