package io.whorl.core.handoff;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.Config;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.HintMessage.StoreHint;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.node.shard.ReplicaSnapshot.SnapshotRecord;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.TestWorld.SentMessage;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A five-node cluster with three replicas, and three roles: a coordinator that sends hints, a fallback node that stores
 * them, and their target. The hints carry writes that exist nowhere else, so only handoff can deliver them to the
 * target.
 */
final class FallbackCluster {
    private static final int PARTITIONS = 8;

    final TestWorld world;
    WorldNode coordinator;
    WorldNode fallback;
    WorldNode target;
    BucketDefinition bucket;
    private List<WorldNode> nodes;
    private long requests = 1_000_000;

    record HintRequest(long request, ReplicaId replica) {}

    FallbackCluster(TestWorld world) {
        this.world = world;
    }

    void start(UnaryOperator<Config> options) {
        start(options, BucketOptions.defaults());
    }

    void start(UnaryOperator<Config> options, BucketOptions bucketOptions) {
        for (int i = 0; i < 5; i++) {
            world.node(i).options = options;
        }
        nodes = world.cluster(5);
        bucket = nodes.get(0).bucket("b", bucketOptions);
        world.run(100);
        target = nodes.get(4);
        fallback = nodes.get(3);
        coordinator = nodes.get(2);
    }

    ReplicaId replica(String key) {
        return new ReplicaId(bucket.number(), KeyHash.partition(KeyHash.of(WorldNode.bytes(key)), PARTITIONS));
    }

    private boolean isReplicaNode(WorldNode node, int partition) {
        return coordinator
                .node
                .state()
                .orElseThrow()
                .ring()
                .primaries(partition, 3)
                .contains(node.id());
    }

    /**
     * Returns the prefix, with a suffix if needed, such that the target is a replica node of the key and the fallback
     * node is not.
     */
    String key(String prefix) {
        for (int i = 0; ; i++) {
            String key = i == 0 ? prefix : prefix + "-" + i;
            int partition = replica(key).partition();
            if (isReplicaNode(target, partition) && !isReplicaNode(fallback, partition)) {
                return key;
            }
        }
    }

    String keyOfAnotherPartition(String prefix) {
        return another(prefix, false);
    }

    String keyOfTheSamePartition(String prefix) {
        return another(prefix, true);
    }

    private String another(String prefix, boolean same) {
        ReplicaId first = replica(key(prefix));
        for (int i = 0; ; i++) {
            String candidate = "other" + i;
            if (key(candidate).equals(candidate) && replica(candidate).equals(first) == same) {
                return candidate;
            }
        }
    }

    /**
     * Stores a hint for a write that no other node has, with the given dot counter and the value {@code "v" + number}.
     */
    HintRequest storeHint(String prefix, long number) {
        return storeHint(
                prefix,
                HintFixtures.record(HintFixtures.dot(number), "v" + number),
                DotSet.of(HintFixtures.dot(number)));
    }

    HintRequest storeHint(String prefix, Record record, DotSet announced) {
        String key = key(prefix);
        ReplicaId id = replica(key);
        long request = requests++;
        send(
                fallback,
                new StoreHint(
                        request,
                        id,
                        bucket.fingerprint(),
                        target.id(),
                        WorldNode.bytes(key),
                        record,
                        DotSet.empty(),
                        announced,
                        0,
                        false));
        world.run(10);
        return new HintRequest(request, id);
    }

    /** Sends a message from the coordinator to a node. */
    void send(WorldNode to, ReplicaMessage message) {
        long epoch = coordinator.node.state().orElseThrow().epoch();
        world.deliver(new SentMessage(
                coordinator, coordinator.node.incarnation(), to, new Envelope(to.node.incarnation(), epoch, message)));
    }

    /** Returns the number of readable hints on the fallback node. */
    long hints() {
        return fallback.node.monitor().hintBudget().targets().stream()
                .mapToLong(HintBudget.TargetHints::count)
                .sum();
    }

    List<String> valuesAtTarget(String prefix) {
        byte[] key = WorldNode.bytes(key(prefix));
        return target.replicas().stream()
                .filter(replica -> replica.replica().equals(replica(key(prefix))))
                .flatMap(replica -> replica.records().stream())
                .filter(record -> Arrays.equals(record.key(), key))
                .map(SnapshotRecord::record)
                .flatMap(record -> HintFixtures.values(record).stream())
                .toList();
    }

    /** Stores malformed bytes as a record of the replica on the target, so that reading it fails. */
    void corruptTarget(ReplicaId id) {
        byte[] key = WorldNode.bytes(key("k1"));
        byte[] storageKey = ByteBuffer.allocate(12 + key.length)
                .putLong(id.bucket())
                .putInt(id.partition())
                .put(key)
                .array();
        target.storage.entries(Space.RECORDS).put(new ByteKey(storageKey), new byte[] {1, 2, 3, 4, 5, 6});
    }

    List<RejectionReason> rejections() {
        return responses(ReplicaMessage.RequestRejected.class).stream()
                .map(ReplicaMessage.RequestRejected::reason)
                .toList();
    }

    /** Returns the responses of the given type that the fallback node has sent to the coordinator. */
    <T> List<T> responses(Class<T> kind) {
        NodeId requester = coordinator.id();
        return world.sent.stream()
                .filter(sent -> sent.from() == fallback && sent.to().id().equals(requester) && sent.is(kind))
                .map(sent -> kind.cast(sent.envelope().message()))
                .toList();
    }
}
