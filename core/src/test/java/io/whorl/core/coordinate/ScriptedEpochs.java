package io.whorl.core.coordinate;

import io.whorl.core.message.AgreementMessage;
import io.whorl.core.message.ChangeMessage;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.Message;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.node.shard.ReplicaSnapshot.SnapshotRecord;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterChange.ChangeApplication;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.TestWorld.SentMessage;
import io.whorl.core.testing.WorldNode;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Lets a test create cluster states, and control which nodes learn of them. */
public final class ScriptedEpochs {
    /** Matches the messages that advance a move or agree on a change. Dropping them freezes the cluster state. */
    public static final Predicate<SentMessage> PROGRESS = message ->
            message.is(MoveMessage.class) || message.is(ChangeMessage.class) || message.is(AgreementMessage.class);

    private final TestWorld world;
    private final List<WorldNode> nodes;

    public ScriptedEpochs(TestWorld world, List<WorldNode> nodes) {
        this.world = world;
        this.nodes = nodes;
    }

    /** Returns a state in which the first node that has a slot is leaving, and one of its slots is moving. */
    ClusterState beginMove(ClusterState state) {
        for (WorldNode node : nodes) {
            ClusterState leaving =
                    state.after(new ClusterChange.Leave(node.id())).state();
            for (WorldNode driver : nodes) {
                ChangeApplication begun = leaving.after(new ClusterChange.BeginMoves(driver.id(), 1));
                if (begun.verdict() == ClusterChange.APPLIED
                        && !begun.state().layout().moves().isEmpty()) {
                    return begun.state();
                }
            }
        }
        throw new AssertionError("no node has a slot that can move");
    }

    /** Delivers a cluster state to one node, which may pass it on to others later. */
    void deliverState(WorldNode node, ClusterState state) {
        WorldNode sender = nodes.stream()
                .filter(other -> other != node && other.isAlive())
                .findFirst()
                .orElseThrow();
        node.receive(sender, new Envelope(0, state.epoch(), new ClusterMessage.StateUpdate(state)));
        // No time passes, so no message can make other nodes ask for the state in between.
        world.run(0);
    }

    public void deliverStateToAll(ClusterState state) {
        nodes.stream().filter(WorldNode::isAlive).forEach(node -> deliverState(node, state));
        world.run(10);
    }

    public WorldNode node(NodeId id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    /** Returns a key that belongs to the partition. */
    public String keyOf(int partition) {
        return keyOf("k", partition);
    }

    String keyOf(String prefix, int partition) {
        int partitions = nodes.get(0).node.state().orElseThrow().ring().partitions();
        for (int i = 0; ; i++) {
            if (KeyHash.partition(KeyHash.of(WorldNode.bytes(prefix + i)), partitions) == partition) {
                return prefix + i;
            }
        }
    }

    boolean isState(SentMessage message) {
        return message.is(ClusterMessage.StateUpdate.class);
    }

    public List<SentMessage> sentTo(WorldNode node, Class<?> kind) {
        return world.sent.stream()
                .filter(message -> message.to() == node && message.is(kind))
                .toList();
    }

    /** Returns the reasons of all rejections that the node has sent. */
    List<RejectionReason> rejectionsOf(WorldNode node) {
        return world.sent.stream()
                .filter(message -> message.from() == node && message.is(ReplicaMessage.RequestRejected.class))
                .map(message ->
                        ((ReplicaMessage.RequestRejected) message.envelope().message()).reason())
                .toList();
    }

    /** Delivers a message as if it came from the sender of {@code template}. */
    void deliver(SentMessage template, WorldNode to, long epoch, Message message) {
        world.deliver(
                new SentMessage(template.from(), template.fromIncarnation(), to, new Envelope(0, epoch, message)));
    }

    boolean holds(WorldNode node, BucketDefinition bucket, String key) {
        return record(node, bucket, key).isPresent();
    }

    /** Returns the number of siblings in the node's record of the key. */
    long siblingCount(WorldNode node, BucketDefinition bucket, String key) {
        return record(node, bucket, key)
                .map(keyed -> (long) keyed.record().siblings().size())
                .orElse(0L);
    }

    private Optional<SnapshotRecord> record(WorldNode node, BucketDefinition bucket, String key) {
        return node.replicas().stream()
                .filter(replica -> replica.replica().bucket() == bucket.number())
                .flatMap(replica -> replica.records().stream())
                .filter(keyed -> Arrays.equals(keyed.key(), WorldNode.bytes(key)))
                .findFirst();
    }
}
