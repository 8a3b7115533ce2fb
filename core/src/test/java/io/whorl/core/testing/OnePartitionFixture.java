package io.whorl.core.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.LivenessMessage;
import io.whorl.core.message.Message;
import io.whorl.core.message.ProbeMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterChange.ChangeApplication;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.DotSet;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/** A base class for tests that script the cluster states and the messages of a cluster with a single partition. */
public abstract class OnePartitionFixture {
    protected static final byte[] KEY = WorldNode.bytes("k");
    protected static final Mutation PUT = Mutation.put(WorldNode.bytes("v"), 0);
    protected static final DotSet NO_DOTS = DotSet.empty();

    /** A write of an actor that belongs to no node. */
    protected static final DotSet FOREIGN_WRITE = DotSet.range(new Actor(9, 0, ActorRole.REPLICA), 1, 1);

    protected final TestWorld world = new TestWorld(1);
    protected int zones = 1;
    protected UnaryOperator<Config> nodeOptions = config -> config;

    /** The nodes, in the order of the initial preference list. */
    protected List<WorldNode> nodes;

    /** The bucket that was created last. */
    protected BucketDefinition bucket;

    /** The newest state, which a node knows only after {@link #inform}. */
    protected ClusterState state;

    protected void start(int count, BucketOptions... buckets) {
        for (int i = 0; i < count; i++) {
            String zone = zones == 1 ? "" : "z" + i % zones;
            world.node(i).options = config ->
                    nodeOptions.apply(config).with(NodeOptions.PARTITIONS, 1).with(NodeOptions.ZONE, zone);
        }
        nodes = world.cluster(count);
        for (int i = 0; i < buckets.length; i++) {
            bucket = nodes.get(0).bucket("b" + i, buckets[i]);
        }
        world.run(3_000);
        state = nodes.get(0).node.state().orElseThrow();
        nodes = state.ring().preferenceList(0).stream().map(this::node).toList();
    }

    protected static BucketOptions quorums(int replicas, int read, int write) {
        return BucketOptions.builder()
                .replicas(replicas)
                .readQuorum(read)
                .writeQuorum(write)
                .build();
    }

    protected WorldNode node(NodeId id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    protected static ShardContext shard(WorldNode node) {
        return node.node.shards().owning(0).context;
    }

    protected ReplicaId replicaId() {
        return new ReplicaId(bucket.number(), 0);
    }

    protected Replica replica(WorldNode node) {
        return shard(node).replicas().get(replicaId());
    }

    /** Keeps the nodes reachable, but lets them exchange only the given kinds of messages. */
    protected void deliverOnly(Class<?>... kinds) {
        world.loses = message -> !message.is(LivenessMessage.class)
                && !message.is(ProbeMessage.class)
                && Arrays.stream(kinds).noneMatch(message::is);
    }

    protected void apply(ClusterChange change) {
        ChangeApplication application = state.after(change);
        assertThat(application.verdict()).isEqualTo(ClusterChange.APPLIED);
        state = application.state();
    }

    /** Applies a change, and begins the move that it requires. */
    protected void beginMove(ClusterChange cause) {
        apply(cause);
        nodes.forEach(driver -> state =
                state.after(new ClusterChange.BeginMoves(driver.id(), 1)).state());
    }

    protected void beginLeave() {
        beginMove(new ClusterChange.Leave(nodes.get(0).id()));
    }

    /** Freezes the actor of {@link #FOREIGN_WRITE}. */
    protected void freeze() {
        apply(new ClusterChange.FreezeIncarnations(
                List.of(9L), nodes.stream().map(WorldNode::id).toList()));
    }

    protected Move move() {
        return state.layout().move(0).orElseThrow();
    }

    protected ClusterChange.MoveId moveId() {
        return new ClusterChange.MoveId(0, move().startEpoch());
    }

    protected void finishMove() {
        apply(new ClusterChange.FinishMoves(List.of(moveId())));
    }

    protected long slotsEpoch() {
        return state.layout().slotChangeEpoch(0);
    }

    protected void inform(WorldNode node) {
        send(node, new ClusterMessage.StateUpdate(state));
    }

    /** Delivers a message from another node, and returns what the receiver sends before any time passes. */
    protected List<Message> send(WorldNode to, Message message) {
        int before = world.sent.size();
        to.receive(nodes.get(to == nodes.get(1) ? 0 : 1), new Envelope(0, state.epoch(), message));
        world.run(0);
        return world.sent.stream()
                .skip(before)
                .map(sent -> sent.envelope().message())
                .toList();
    }

    protected <T> List<T> sent(Class<T> kind) {
        return world.sent.stream()
                .filter(sent -> sent.is(kind))
                .map(sent -> kind.cast(sent.envelope().message()))
                .toList();
    }

    protected <T> RecordingCallback<T> call(WorldNode node, KeyRequest<T> request, int quorum) {
        RecordingCallback<T> callback = new RecordingCallback<>();
        node.node.submit(bucket, request, CoordinatorOptions.of(quorum, WorldNode.TIMEOUT), callback);
        world.until(callback::isDone);
        return callback;
    }
}
