package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.CrossZoneMessage;
import io.whorl.core.message.CrossZoneMessage.CrossZoneReplicate;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.message.value.KeyedMutation;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.TestWorld.SentMessage;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests writes in five zones with one node each, mostly from a zone without a replica of the key. Crossings are one-way. */
class ZoneWithoutReplicaTest {
    private static final long CROSSING = 50 * TestWorld.MILLISECOND;

    private final TestWorld world = new TestWorld(46);
    private BucketDefinition values;
    private BucketDefinition counters;
    private ScriptedEpochs epochs;

    /** A state that no node knows yet, in which a slot of the key moves. */
    private ClusterState moving;

    private String key;
    private WorldNode coordinator;
    private WorldNode second;
    private WorldNode third;
    private WorldNode incoming;
    private WorldNode origin;

    private void start(long crossingNanos) {
        for (int i = 0; i < 5; i++) {
            String zone = "z" + i;
            world.node(i).options = config -> config.with(NodeOptions.ZONE, zone);
        }
        world.delays = message -> crossingNanos;
        List<WorldNode> nodes = world.cluster(5);
        values = nodes.get(0).bucket("values", BucketOptions.defaults());
        counters = nodes.get(0)
                .bucket("counters", BucketOptions.builder().counters().build());
        world.run(20_000);
        epochs = new ScriptedEpochs(world, nodes);
        moving = epochs.beginMove(nodes.get(0).node.state().orElseThrow());
        Move move = moving.layout().moves().get(0);
        key = epochs.keyOf(move.partition());
        List<WorldNode> replicas = TestPreferenceList.replicaNodes(nodes, values, key);
        coordinator = replicas.get(0);
        second = replicas.get(1);
        third = replicas.get(2);
        incoming = epochs.node(move.incoming().orElseThrow());
        origin = nodes.stream()
                .filter(node -> node != incoming && !replicas.contains(node))
                .findFirst()
                .orElseThrow();
        crossings(write(origin, put("old")));
    }

    private <T> RecordingCallback<T> await(RecordingCallback<T> call) {
        world.until(call::isDone);
        return call;
    }

    private long crossings(RecordingCallback<WriteResult> write) {
        long start = world.now();
        assertThat(await(write).failure).isNull();
        assertThat(write.result.conflict()).isEmpty();
        long crossings = (world.now() - start) / CROSSING;
        world.run(200);
        return crossings;
    }

    private static Mutation put(String value) {
        return Mutation.put(WorldNode.bytes(value), 0);
    }

    private RecordingCallback<WriteResult> write(WorldNode node, Mutation write) {
        return node.write(values, key, write, 0);
    }

    private ReadResult read() {
        return await(origin.read(values, key, 3)).result;
    }

    private RecordingCallback<WriteResult> add(WorldNode node, boolean returnsTotal) {
        return node.write(
                counters, key, new Mutation.AddMutation(Mutation.addition(1, 0).value(), 0, false, returnsTotal), 0);
    }

    private static boolean carriesWrites(SentMessage sent) {
        return sent.is(ReplicaMessage.Replicate.class)
                || sent.is(RepairMessage.class)
                || sent.is(TransferMessage.PullResponse.class);
    }

    @Test
    void a_put_a_delete_and_an_update_cross_three_times() {
        start(CROSSING);

        assertThat(crossings(write(origin, put("blind")))).isEqualTo(3);
        assertThat(crossings(write(origin, Mutation.put(WorldNode.bytes("seen"), read().history(), 0))))
                .isEqualTo(3);
        ReadResult seen = read();
        DotSet dots = DotSet.of(seen.siblings().get(0).dot());
        assertThat(crossings(write(origin, Mutation.update(WorldNode.bytes("new"), seen.history(), dots, 0))))
                .isEqualTo(3);
        assertThat(origin.values(values, key, 3)).containsExactly("new");
        assertThat(crossings(write(origin, Mutation.delete(read().history())))).isEqualTo(3);
        crossings(write(origin, put("again")));
        assertThat(crossings(write(origin, Mutation.delete()))).isEqualTo(3);
        assertThat(origin.values(values, key, 3)).isEmpty();
    }

    @Test
    void a_batch_and_a_write_that_reads_first_cross_more_often() {
        start(CROSSING);
        RecordingCallback<WriteResult> batch = new RecordingCallback<>();
        origin.node.submit(
                values,
                new KeyRequest.BatchRequest(List.of(new KeyedMutation(WorldNode.bytes(key), put("batch")))),
                new CoordinatorOptions(0, Optional.empty(), WorldNode.TIMEOUT),
                batch);

        assertThat(crossings(batch)).isEqualTo(4);
        assertThat(crossings(add(origin, false))).isEqualTo(4);
        ReadResult seen = read();
        long expiry = origin.node.clock().upper() + 3_600_000;
        Mutation touch = Mutation.touch(seen.siblings().get(0), seen.siblings(), seen.history(), expiry);
        assertThat(crossings(write(origin, touch))).isEqualTo(5);
    }

    @Test
    void the_crossings_of_an_add_that_returns_the_total_depend_on_the_zone_that_orders_it() {
        start(CROSSING);

        assertThat(crossings(add(second, true))).isEqualTo(2);
        assertThat(crossings(add(coordinator, true))).isEqualTo(4);
        assertThat(crossings(add(origin, true))).isEqualTo(5);
    }

    @Test
    void availability_zones_get_no_further_acknowledgements() {
        start(0);

        assertThat(world.count(CrossZoneMessage.class)).isZero();
    }

    @Test
    void without_a_context_a_write_waits_for_its_coordinator_while_a_replica_is_silent() {
        start(CROSSING);
        world.loses = sent -> sent.to() == third && sent.is(CrossZoneReplicate.class);

        assertThat(crossings(write(origin, Mutation.put(WorldNode.bytes("seen"), read().history(), 0))))
                .isEqualTo(3);
        assertThat(crossings(write(origin, put("blind")))).isEqualTo(4);
    }

    @Test
    void a_put_replaces_a_value_that_its_coordinator_has_missed_without_delay() {
        start(CROSSING);
        world.loses = sent -> sent.to() != second && sent.to() != third && carriesWrites(sent);
        crossings(write(second, put("missed")));

        assertThat(crossings(write(origin, put("new")))).isEqualTo(6);

        assertThat(second.values(values, key, 1)).containsExactly("new");
        assertThat(origin.values(values, key, 3)).containsExactly("new");
    }

    @Test
    void a_delete_that_its_origin_has_completed_removes_nothing_from_a_later_owner() {
        start(CROSSING);
        world.loses = ScriptedEpochs.PROGRESS.or(sent -> carriesWrites(sent)
                || sent.is(TransferMessage.StreamResponse.class)
                || sent.is(ReplicaMessage.Acknowledge.class) && sent.from() != incoming);
        assertThat(await(write(origin, Mutation.delete())).failure).isNull();
        ReplicaMessage.Replicate delete = ((CrossZoneReplicate) epochs.sentTo(second, CrossZoneReplicate.class)
                        .get(1)
                        .envelope()
                        .message())
                .replicate();

        // The new owner gets a later write that has not seen the delete, like one that a fallback node has coordinated.
        epochs.deliverState(incoming, moving);
        Dot later = new Dot(new Actor(1, 0, ActorRole.FALLBACK), 1);
        Record record = new Record(List.of(new Sibling(later, WorldNode.bytes("later"), 1, 0)), DotSet.empty());
        incoming.receive(
                origin,
                new Envelope(
                        0,
                        moving.epoch(),
                        new ReplicaMessage.Replicate(
                                1,
                                delete.replica(),
                                delete.fingerprint(),
                                delete.key(),
                                record,
                                DotSet.empty(),
                                DotSet.of(later),
                                0,
                                false,
                                delete.report(),
                                false)));
        world.run(0);
        world.loses = ScriptedEpochs.PROGRESS.or(sent -> sent.is(RepairMessage.class)
                || sent.is(TransferMessage.PullResponse.class)
                || sent.is(TransferMessage.StreamResponse.class));
        world.delays = sent -> sent.from() == incoming ? 0 : CROSSING;
        epochs.deliverStateToAll(moving);
        world.run(1_000);

        assertThat(epochs.siblingCount(incoming, values, key)).isOne();
        assertThat(epochs.sentTo(origin, ReplicaMessage.ForwardFailed.class))
                .singleElement()
                .extracting(
                        sent -> ((ReplicaMessage.ForwardFailed) sent.envelope().message())
                                .failure()
                                .outcome())
                .isEqualTo(Outcome.UNKNOWN);
    }
}
