package io.whorl.core.node.shard;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.node.request.DirectReader;
import io.whorl.core.node.runtime.NodeContext;
import io.whorl.core.repair.AntiEntropy;
import io.whorl.core.repair.ReplicaPeers;
import io.whorl.core.repair.ReplicaRecovery;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaRegistry;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.FormerReplica;
import io.whorl.core.ring.Layout;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.StoredReplicas;
import io.whorl.core.store.keyindex.KeyIndexBudget;
import io.whorl.core.store.layout.StoredValueCodec.LaneRecordCodec;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the replicas of one lane in line with the newest cluster state. It opens the replicas that this node owns, is
 * receiving or has yet to drop, gives anti-entropy their peers, and erases those that are no longer needed.
 */
final class ReplicaRoster {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRoster.class);
    /** The delay before a failed read or write is retried. */
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final ShardContext shard;
    private final NodeId self;
    private final long incarnation;
    private final StorageEngine storage;
    private final IntPredicate ownsPartition;
    private final ReplicaRegistry replicas;
    private final AntiEntropy antiEntropy;
    private final ReplicaRecovery recovery;
    private final LaneRetirement retirement;
    private final LaneRecordCodec codec = new LaneRecordCodec();
    private final KeyIndexBudget keyIndexes;
    private final DirectReader directReads;
    /** The next generation of each replica that this incarnation has dropped. It increases with every drop. */
    private final Map<ReplicaId, Integer> generations = new TreeMap<>();

    /** The last dot that each dropped replica has issued, until a successor is complete. */
    private final Map<ReplicaId, Dot> lastDots = new TreeMap<>();

    /** Replicas that are stored but not open. Another node is rebuilding their slots, and may still need this data. */
    private final Set<ReplicaId> retained = new TreeSet<>();

    private ClusterState newest;
    /** The newest state that has been applied to all replicas; null at first. */
    private ClusterState adopted;

    private boolean retryScheduled;

    /** @param ownsPartition tests whether a partition belongs to this lane */
    ReplicaRoster(
            NodeContext context,
            ShardContext shard,
            IntPredicate ownsPartition,
            ReplicaRegistry replicas,
            DirectReader directReads,
            AntiEntropy antiEntropy,
            ReplicaRecovery recovery,
            LaneRetirement retirement) {
        this.shard = shard;
        this.self = context.id();
        this.incarnation = context.incarnation();
        this.storage = context.ports().storage();
        this.ownsPartition = ownsPartition;
        this.replicas = replicas;
        this.antiEntropy = antiEntropy;
        this.recovery = recovery;
        this.retirement = retirement;
        this.keyIndexes = new KeyIndexBudget(context.options().get(NodeOptions.KEY_INDEXES));
        this.directReads = directReads;
    }

    /**
     * Applies a newer state, which the lane already knows. A full disk or unreadable data must not keep the rest of the
     * lane from adopting the state, so the remaining work is retried later.
     */
    void adopt(ClusterState newer) {
        for (BucketDefinition bucket : newer.buckets()) {
            if (adopted != newest
                    || (newest != null && !newest.bucket(bucket.number()).equals(Optional.of(bucket)))) {
                replicas.openReplicas(bucket.number()).forEach(replica -> replica.redefine(bucket));
            }
        }
        newest = newer;
        if (StorageFailure.run(
                () -> adopt(adopted, newer),
                failure -> LOG.debug(
                        "Node {} cannot open or drop some replicas, and will retry", self, failure.cause()))) {
            adopted = newer;
        } else {
            scheduleRetry();
        }
    }

    private void scheduleRetry() {
        if (!retryScheduled) {
            retryScheduled = true;
            shard.schedule(RETRY_NANOS, () -> {
                retryScheduled = false;
                if (adopted != newest) {
                    adopt(newest);
                }
            });
        }
    }

    private void adopt(ClusterState before, ClusterState newer) {
        Set<NodeId> affected = new TreeSet<>();
        BitSet formerChanged =
                before == null ? new BitSet() : partitionsWithChangedFormerReplicas(before.layout(), newer.layout());
        boolean moved =
                before == null || !formerChanged.isEmpty() || !before.layout().equals(newer.layout());
        for (BucketDefinition bucket : newer.buckets()) {
            boolean known = before != null && before.bucket(bucket.number()).isPresent();
            if (known && !moved) {
                continue;
            }
            boolean stored = known || StoredReplicas.isAny(storage, bucket);
            BitSet storedPartitions = stored && !known ? StoredReplicas.partitions(storage, bucket) : new BitSet();
            for (int partition = 0; partition < newer.ring().partitions(); partition++) {
                boolean same = known
                        && before.layout().slotChangeEpoch(partition)
                                == newer.layout().slotChangeEpoch(partition)
                        && !formerChanged.get(partition);
                if (ownsPartition.test(partition) && !same) {
                    boolean empty = !known && !storedPartitions.get(partition);
                    adopt(before, newer, bucket, stored, empty, partition, affected);
                }
            }
        }
        dropBuckets(newer);
        if (before == null) {
            retained.addAll(StoredReplicas.all(storage));
            retained.removeIf(id -> !ownsPartition.test(id.partition()));
        } else {
            antiEntropy.onSlotsChanged(affected);
        }
        eraseOrphans(newer);
    }

    private static BitSet partitionsWithChangedFormerReplicas(Layout before, Layout newer) {
        if (before.formerReplicas().equals(newer.formerReplicas())) {
            return new BitSet();
        }
        Set<FormerReplica> previous = new LinkedHashSet<>(before.formerReplicas());
        Set<FormerReplica> current = new LinkedHashSet<>(newer.formerReplicas());
        BitSet partitions = new BitSet();
        before.formerReplicas().stream()
                .filter(former -> !current.contains(former))
                .forEach(former -> partitions.set(former.partition()));
        newer.formerReplicas().stream()
                .filter(former -> !previous.contains(former))
                .forEach(former -> partitions.set(former.partition()));
        return partitions;
    }

    private void adopt(
            ClusterState before,
            ClusterState newer,
            BucketDefinition bucket,
            boolean stored,
            boolean empty,
            int partition,
            Set<NodeId> affected) {
        ReplicaId id = new ReplicaId(bucket.number(), partition);
        Set<NodeId> nodes = new TreeSet<>(newer.replicaNodes(bucket, partition));
        if (nodes.remove(self)) {
            boolean fresh = !stored && isFresh(before, newer, partition);
            if (!replicas.contains(id)) {
                if (empty && (before == null || fresh) && isStable(newer, bucket, partition)) {
                    makeIdle(id, nodes, fresh);
                    return;
                }
                boolean isFormerReplica = !newer.slots(bucket, partition).isWriter(self);
                if (isFormerReplica && !StoredReplicas.isStored(storage, id)) {
                    // The replica has already been dropped, possibly by an earlier incarnation, but the cluster does
                    // not know that yet. A replica that is still stored was retained when this node was excluded, and
                    // is handed off first.
                    return;
                }
                open(id, bucket, stored);
            } else {
                replicas.get(id); // wakes it: a replica is not idle while its slots change
            }
            antiEntropy.setPeers(id, peers(before, newer, bucket, partition, nodes, fresh));
            recovery.onPeersChanged(id);
            if (lastDots.containsKey(id) && newer.slots(bucket, partition).isReader(self)) {
                replicas.get(id).resumeActor(lastDots.remove(id));
            }
            if (!fresh) {
                affected.addAll(nodes);
            }
        } else if (replicas.contains(id)) {
            if (isExcluded(newer, partition)) {
                replicas.get(id); // its data is handed off later; requests in flight may still add to it
                Set<NodeId> none = Collections.emptySet();
                antiEntropy.setPeers(id, new ReplicaPeers(none, none, none, none, false));
            } else {
                erase(id);
            }
        }
    }

    /** Returns true if this node has a complete replica of the partition, and no slot of the partition is moving. */
    private boolean isStable(ClusterState state, BucketDefinition bucket, int partition) {
        return state.layout().move(partition).isEmpty()
                && state.slots(bucket, partition).isReader(self);
    }

    private void makeIdle(ReplicaId id, Set<NodeId> others, boolean fresh) {
        replicas.addIdle(id);
        directReads.addIdle(id);
        antiEntropy.addIdle(id, others, fresh);
    }

    /**
     * Makes all empty replicas idle. Must be called only while no request is in flight, because a request may reference
     * a replica.
     */
    void idleEmptyReplicas() {
        if (adopted != newest) {
            return;
        }
        for (Replica replica : antiEntropy.activeReplicas()) {
            ReplicaId id = replica.id();
            if (replica.isUntouched()
                    && isStable(newest, newest.bucket(id.bucket()).orElseThrow(), id.partition())
                    && antiEntropy.tryMakeIdle(id)) {
                recovery.remove(id);
                directReads.remove(replica);
                directReads.addIdle(id);
                replicas.addIdle(id);
            }
        }
    }

    /** Opens an idle replica, in the state that it would have if it had never been idle. */
    void wake(ReplicaId id) {
        ClusterState state = adopted != null && adopted.bucket(id.bucket()).isPresent() ? adopted : newest;
        BucketDefinition bucket = state.bucket(id.bucket()).orElseThrow();
        Set<NodeId> others = new TreeSet<>(state.replicaNodes(bucket, id.partition()));
        others.remove(self);
        open(id, bucket, false);
        antiEntropy.activate(id, peers(state, state, bucket, id.partition(), others, true));
    }

    /**
     * Returns true if another node is rebuilding this node's slot. The local data may still be useful once this node
     * has become a former replica node.
     */
    private boolean isExcluded(ClusterState state, int partition) {
        return state.layout()
                .move(partition)
                .flatMap(Move::outgoing)
                .filter(self::equals)
                .isPresent();
    }

    /**
     * Returns true if the partition's replica nodes have not changed and no slot is moving, so a new bucket has no data
     * to stream from other nodes.
     */
    private static boolean isFresh(ClusterState before, ClusterState newer, int partition) {
        return before != null
                && before.layout().slotChangeEpoch(partition) == newer.layout().slotChangeEpoch(partition)
                && newer.layout().move(partition).isEmpty();
    }

    private ReplicaPeers peers(
            ClusterState before,
            ClusterState newer,
            BucketDefinition bucket,
            int partition,
            Set<NodeId> others,
            boolean fresh) {
        ReplicaSlots slots = newer.slots(bucket, partition);
        Set<NodeId> replicaNodes = new TreeSet<>(slots.writers());
        replicaNodes.addAll(slots.readers());
        replicaNodes.remove(self);
        Optional<Move> move = newer.layout().move(partition);
        Set<NodeId> sources = new TreeSet<>(others);
        if (!slots.isWriter(self)) {
            sources.clear();
        } else if (!slots.isReader(self)) {
            sources.retainAll(slots.readers());
            move.filter(active -> active.phase() == MovePhase.COPYING)
                    .flatMap(Move::outgoing)
                    .ifPresent(outgoing ->
                            sources.removeIf(source -> !source.equals(outgoing) && !isNearer(newer, source, outgoing)));
        }
        return new ReplicaPeers(others, sources, replicaNodes, possiblyReset(before, newer, partition, others), fresh);
    }

    private boolean isNearer(ClusterState state, NodeId node, NodeId than) {
        String zone = state.zoneOf(self);
        return zone.equals(state.zoneOf(node)) && !zone.equals(state.zoneOf(than));
    }

    /**
     * Returns the peers that may have dropped and regained the replica since they last sent their seen-sets. That is
     * the incoming node of a new move, or all peers if this node has skipped epochs.
     */
    private static Set<NodeId> possiblyReset(
            ClusterState before, ClusterState newer, int partition, Set<NodeId> others) {
        if (before == null
                || before.layout().slotChangeEpoch(partition) == newer.layout().slotChangeEpoch(partition)) {
            return Collections.emptySet();
        }
        if (newer.epoch() > before.epoch() + 1) {
            return others;
        }
        Set<NodeId> reset = new TreeSet<>();
        Optional<Move> move = newer.layout().move(partition);
        if (!move.equals(before.layout().move(partition))) {
            move.flatMap(Move::incoming).ifPresent(reset::add);
        }
        return reset;
    }

    private void open(ReplicaId id, BucketDefinition bucket, boolean stored) {
        Actor actor = new Actor(incarnation, generations.getOrDefault(id, 0), ActorRole.REPLICA);
        Replica replica = stored
                ? Replica.open(id, bucket, storage, actor, retirement.retiredActors(), shard.bugs())
                : Replica.create(id, bucket, storage, actor, retirement.retiredActors(), shard.bugs());
        retirement.applyTo(replica);
        replica.store().records().shareCodec(codec);
        replica.indexKeys(keyIndexes);
        replica.commitWith(shard.commits(), shard.syncs()::markDirty);
        replicas.add(replica);
        directReads.add(replica);
        antiEntropy.add(replica);
        recovery.add(replica);
    }

    /** Removes a replica from memory and from disk. The removal is not durable before the next sync. */
    void erase(ReplicaId id) {
        shard.commits().flush();
        Replica replica = replicas.get(id);
        generations.put(id, replica.generation() + 1);
        WriteBatch batch = new WriteBatch();
        StoredReplicas.erase(id, batch);
        directReads.remove(replica);
        storage.apply(batch);
        replicas.remove(id);
        replica.lastOwnDot().ifPresent(last -> lastDots.put(id, last));
        antiEntropy.remove(id);
        recovery.remove(id);
        shard.syncs().forget(replica);
        LOG.debug("Node {} has dropped replica {}", self, id);
    }

    private void dropBuckets(ClusterState newer) {
        Set<Long> dropped = replicas.buckets();
        newer.buckets().forEach(bucket -> dropped.remove(bucket.number()));
        for (long bucket : dropped) {
            replicas.ofBucket(bucket).forEach(this::erase);
        }
        generations.keySet().removeIf(id -> newer.bucket(id.bucket()).isEmpty());
        lastDots.keySet().retainAll(generations.keySet());
    }

    /**
     * Erases the stored replicas that were dropped or reassigned while this node was down, or while they were retained.
     */
    private void eraseOrphans(ClusterState state) {
        retained.removeIf(replicas::contains);
        List<ReplicaId> orphans =
                retained.stream().filter(id -> !mayBeExcluded(state, id)).toList();
        if (!orphans.isEmpty()) {
            WriteBatch batch = new WriteBatch();
            orphans.forEach(id -> StoredReplicas.erase(id, batch));
            LOG.info(
                    "Node {} is removing {} replicas that have been moved to other nodes or dropped",
                    self,
                    orphans.size());
            storage.apply(batch);
            shard.syncs().scheduleSync();
            retained.removeAll(orphans);
        }
    }

    private boolean mayBeExcluded(ClusterState state, ReplicaId id) {
        return state.bucket(id.bucket()).isPresent()
                && id.partition() < state.ring().partitions()
                && isExcluded(state, id.partition());
    }
}
