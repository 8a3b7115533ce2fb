package io.whorl.core.cluster;

import io.whorl.api.CopiesLeft;
import io.whorl.api.DataLoss;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.state.ClusterState;
import io.whorl.core.state.LastCopies;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.MalformedBytesException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the partitions whose last copy was on a removed member, until an operator accepts the loss. The record is
 * stored on disk, so that a restart does not hide the loss. Modified on the cluster lane; {@link #all} and
 * {@link #isLost} can be called on any thread.
 *
 * <pre>
 * entry  = varint buckets | bucket …
 * bucket = varint number | varint estimated keys, 0 if unknown | varint partitions | varint partition …
 *        | varint members that had the last copies | i64 node …
 * </pre>
 */
final class DataLossStore {
    private static final Logger LOG = LoggerFactory.getLogger(DataLossStore.class);
    private static final byte FORMAT = 1;
    private static final byte[] KEY = "lost".getBytes(StandardCharsets.US_ASCII);

    private final StorageEngine storage;
    private final Map<Long, BucketLoss> entries = new ConcurrentSkipListMap<>();
    private volatile List<DataLoss> all = List.of();
    private boolean isPersisted = true;

    /** @param keys the estimated number of keys in the partitions, or 0 if unknown */
    private record BucketLoss(TreeSet<Integer> partitions, TreeSet<NodeId> replicaNodes, long keys) {}

    private DataLossStore(StorageEngine storage) {
        this.storage = storage;
    }

    /** Opens the store, and loads the losses that earlier incarnations have recorded. */
    static DataLossStore open(StorageEngine storage) {
        DataLossStore store = new DataLossStore(storage);
        byte[] stored = storage.get(Space.META, KEY);
        if (stored != null) {
            try {
                store.read(new ByteReader(ChecksumEnvelope.open(FORMAT, stored)));
            } catch (MalformedBytesException e) {
                LOG.warn("This node's record of lost data cannot be read, and is discarded", e);
                store.entries.clear();
            }
        }
        return store;
    }

    private void read(ByteReader in) {
        for (long remainingBuckets = in.varint(); remainingBuckets > 0; remainingBuckets--) {
            long bucket = in.varint();
            long keys = in.varint();
            TreeSet<Integer> partitions = new TreeSet<>();
            for (long remaining = in.varint(); remaining > 0; remaining--) {
                partitions.add((int) in.varint());
            }
            TreeSet<NodeId> replicaNodes = new TreeSet<>();
            for (long remaining = in.varint(); remaining > 0; remaining--) {
                replicaNodes.add(new NodeId(in.i64()));
            }
            entries.put(bucket, new BucketLoss(partitions, replicaNodes, keys));
        }
    }

    /** Returns the losses that have not been accepted, by bucket. */
    List<DataLoss> all() {
        return all;
    }

    /** Returns true if the replica's partition has a loss that has not been accepted. */
    boolean isLost(ReplicaId id) {
        BucketLoss loss = entries.get(id.bucket());
        return loss != null && loss.partitions.contains(id.partition());
    }

    /** Applies a newer cluster state, and discards the losses of buckets that have been dropped. */
    void onStateChanged(ClusterState state) {
        if (entries.keySet().removeIf(bucket -> state.bucket(bucket).isEmpty()) || !isPersisted) {
            persist();
        }
        if (!entries.isEmpty() || !all.isEmpty()) {
            all = entries.entrySet().stream()
                    .map(entry -> toDataLoss(state.bucket(entry.getKey()).orElseThrow(), entry.getValue()))
                    .toList();
        }
    }

    private static DataLoss toDataLoss(BucketDefinition bucket, BucketLoss entry) {
        return new DataLoss(
                bucket.name(),
                entry.partitions.size(),
                entry.keys == 0 ? OptionalLong.empty() : OptionalLong.of(entry.keys),
                CopiesLeft.NONE,
                entry.replicaNodes.stream().map(NodeId::toString).toList());
    }

    /** Returns true if all partitions of this loss are already recorded. */
    boolean contains(LastCopies.LostPartitions lost) {
        BucketLoss existing = entries.get(lost.bucket().number());
        return existing != null && existing.partitions.containsAll(lost.partitions());
    }

    /**
     * Records a further loss. The caller must call {@link #onStateChanged} afterwards.
     *
     * @param keys the estimated number of lost keys, or 0 if unknown
     */
    void add(LastCopies.LostPartitions lost, long keys) {
        BucketLoss existing =
                entries.getOrDefault(lost.bucket().number(), new BucketLoss(new TreeSet<>(), new TreeSet<>(), 0));
        TreeSet<Integer> partitions = new TreeSet<>(existing.partitions);
        partitions.addAll(lost.partitions());
        TreeSet<NodeId> replicaNodes = new TreeSet<>(existing.replicaNodes);
        replicaNodes.addAll(lost.nodes());
        entries.put(lost.bucket().number(), new BucketLoss(partitions, replicaNodes, existing.keys + keys));
        persist();
    }

    /**
     * Accepts the loss in a bucket, or in one of its partitions.
     *
     * @return the number of lost partitions that were accepted
     */
    int accept(BucketDefinition bucket, OptionalInt partition, ClusterState state) {
        BucketLoss existing = entries.get(bucket.number());
        if (existing == null) {
            return 0;
        }
        TreeSet<Integer> stillLost = new TreeSet<>(existing.partitions);
        stillLost.removeIf(lostPartition -> partition.orElse(lostPartition) == lostPartition);
        int accepted = existing.partitions.size() - stillLost.size();
        if (stillLost.isEmpty()) {
            entries.remove(bucket.number());
        } else {
            long keys =
                    existing.keys == 0 ? 0 : Math.max(1, existing.keys * stillLost.size() / existing.partitions.size());
            entries.put(bucket.number(), new BucketLoss(stillLost, existing.replicaNodes, keys));
        }
        persist();
        onStateChanged(state);
        return accepted;
    }

    /**
     * Writes the entries to disk. If the disk is full, they stay in memory and are written with the next cluster state.
     */
    private void persist() {
        ByteWriter out = new ByteWriter().varint(entries.size());
        for (Map.Entry<Long, BucketLoss> bucketEntry : entries.entrySet()) {
            BucketLoss entry = bucketEntry.getValue();
            out.varint(bucketEntry.getKey()).varint(entry.keys).varint(entry.partitions.size());
            entry.partitions.forEach(out::varint);
            out.varint(entry.replicaNodes.size());
            entry.replicaNodes.forEach(replicaNode -> out.i64(replicaNode.value()));
        }
        WriteBatch batch = new WriteBatch().put(Space.META, KEY, ChecksumEnvelope.seal(FORMAT, out.toByteArray()));
        isPersisted = StorageFailure.runUnlessFull(() -> storage.apply(batch));
    }
}
