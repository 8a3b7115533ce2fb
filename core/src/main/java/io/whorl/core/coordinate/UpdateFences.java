package io.whorl.core.coordinate;

import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.ReplicaMessage.KeyedRecord;
import io.whorl.core.replica.BatchMergeResult;
import io.whorl.core.replica.MergeResult;
import io.whorl.core.replica.RecordExcerpt;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Keeps the updates that a shard coordinates from carrying a value past a concurrent delete.
 *
 * <p>A delete without a context waits for the coordinator of its key's updates. That replica reports the values that
 * the delete has not seen, and the delete removes them in its second step. An update in between would replace a reported
 * value with one that the second step does not know. So the replica <em>fences</em> what it reports: it rejects the
 * updates of those values until they are removed, and their callers retry.
 *
 * <p>Read repair or an update's context can bring the delete to the replica before the delete's own message does. The
 * replica may then update the value several times before it can report it. It therefore remembers each key's latest
 * <em>chain</em> of updates, and reports the end of a chain that began before it learned of the delete.
 *
 * <p>A delete that this shard coordinates may precede the arrival of a value, which its second step then removes. So the
 * shard rejects all updates of the key's existing values until such a delete has completed.
 *
 * <p>Values are identified by their timestamps, which a touch keeps. This memory is bounded and does not survive a
 * restart. Confined to the shard's lane. See docs/internals/replication.md, "An update and a concurrent delete".
 */
public final class UpdateFences {
    /** The reason with which a fenced update is rejected. */
    public static final String REJECTION = "a delete of the key is in progress";

    /** The reason with which an update or a touch is rejected while another touch is relayed. */
    public static final String RELAY_REJECTION = "a touch of the key is in progress";

    private static final int MAX_KEYS = 1_024;

    /** A fence ends by itself, because the second step never comes if the delete has failed or has stopped waiting. */
    public static final long MAX_FENCE_NANOS = 1_000_000_000L;

    private final LongSupplier now;
    private final Map<HashedKey, UpdateChain> chains = new RecentKeys<>();
    private final Map<HashedKey, ValueFence> fences = new RecentKeys<>();
    private final Map<HashedKey, OwnDelete> ownDeletes = new RecentKeys<>();

    /** The keys of the touches that this shard has relayed, and that are in flight. */
    private final Set<HashedKey> relayed = new LinkedHashSet<>();

    /** Keys that share a hash do no harm, because their values have different timestamps. */
    private record HashedKey(ReplicaId replica, long hash) {
        HashedKey(Replica replica, byte[] key) {
            this(replica.id(), KeyHash.of(key));
        }
    }

    /**
     * Updates of a key, each of which has replaced the result of the one before.
     *
     * @param origin the filled record that the first update has replaced, without values
     * @param latest the timestamp of the last update's result
     */
    private record UpdateChain(Record origin, long latest) {

        /** @param reported what the replica held when it learned of the delete, as far as it remembers */
        boolean precedes(DotSet delete, Record reported) {
            return !origin.history().containsAll(delete)
                    || origin.siblings().stream().anyMatch(value -> reported.hasTimestamp(value.timestamp()));
        }
    }

    private record ValueFence(Record values, long endNanos) {}

    private static final class RecentKeys<V> extends LinkedHashMap<HashedKey, V> {
        private static final long serialVersionUID = 1L;

        RecentKeys() {
            super(16, 0.75f, true);
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<HashedKey, V> eldest) {
            return size() > MAX_KEYS;
        }
    }

    /** @param now supplies the lane's time in nanoseconds */
    UpdateFences(LongSupplier now) {
        this.now = now;
    }

    // ---- updates that this shard coordinates

    /**
     * Returns true if an update would replace a value that a delete is about to remove.
     *
     * @param current the key's filled record
     */
    public boolean blocks(Replica replica, byte[] key, Record current, Mutation update) {
        HashedKey hashed = new HashedKey(replica, key);
        OwnDelete delete = ownDeletes.get(hashed);
        if (delete != null && delete.endNanos - now.getAsLong() > 0) {
            return true;
        }
        ValueFence fence = fences.get(hashed);
        return fence != null
                && fence.endNanos - now.getAsLong() > 0
                && replacedBy(update, current).stream().anyMatch(value -> fence.values.hasTimestamp(value.timestamp()));
    }

    /**
     * Records an update of an existing value. Must be called in the same step as the write.
     *
     * @param before the key's filled record before the update
     * @param timestamp the timestamp of the update's result
     */
    public void onUpdated(Replica replica, byte[] key, Record before, Mutation update, long timestamp) {
        HashedKey hashed = new HashedKey(replica, key);
        List<Sibling> replaced = replacedBy(update, before);
        UpdateChain chain = chains.get(hashed);
        if (chain != null && replaced.stream().anyMatch(value -> value.timestamp() == chain.latest)) {
            chains.put(hashed, new UpdateChain(chain.origin, timestamp));
            return;
        }
        // A value that has not reached this replica yet may follow a delete that has not reached it either.
        DotSet history = replaced.isEmpty() ? before.history().join(update.context()) : before.history();
        chains.put(hashed, new UpdateChain(new Record(replaced, history).withheld(), timestamp));
    }

    private static List<Sibling> replacedBy(Mutation update, Record record) {
        return record.siblings().stream()
                .filter(value -> update.read().contains(value.dot()))
                .toList();
    }

    // ---- touches that this shard has another node coordinate

    /** Fences a key until the returned task is run. The key must not be fenced in this way already. */
    public Runnable beginRelay(Replica replica, byte[] key) {
        HashedKey hashed = new HashedKey(replica, key);
        relayed.add(hashed);
        return () -> relayed.remove(hashed);
    }

    /** Returns true if no update or touch of the key may be written, because a relayed touch is in flight. */
    public boolean isRelaying(Replica replica, byte[] key) {
        return !relayed.isEmpty() && relayed.contains(new HashedKey(replica, key));
    }

    // ---- deletes that this shard coordinates

    /** Fences keys whose delete without a context begins. Returns the callback for that delete, which ends the fence. */
    public Callback<WriteResult> untilDeleted(Replica replica, List<byte[]> keys, Callback<WriteResult> callback) {
        List<HashedKey> hashed =
                keys.stream().map(key -> new HashedKey(replica, key)).toList();
        OwnDelete delete = new OwnDelete(hashed, callback);
        hashed.forEach(key -> ownDeletes.put(key, delete));
        return delete;
    }

    private final class OwnDelete implements Callback<WriteResult> {
        private final List<HashedKey> keys;
        private final Callback<WriteResult> callback;
        private final long endNanos = now.getAsLong() + MAX_FENCE_NANOS;

        OwnDelete(List<HashedKey> keys, Callback<WriteResult> callback) {
            this.keys = keys;
            this.callback = callback;
        }

        @Override
        public void onSuccess(WriteResult result) {
            endFence();
            callback.onSuccess(result);
        }

        @Override
        public void onFailure(Failure failure) {
            endFence();
            callback.onFailure(failure);
        }

        @Override
        public boolean isAwaited() {
            return callback.isAwaited();
        }

        private void endFence() {
            keys.forEach(key -> ownDeletes.remove(key, this));
        }
    }

    // ---- deletes that other nodes coordinate

    /**
     * Completes the report for a write that a replica has merged, and fences the reported values. Does nothing unless the
     * write is a delete without a context. Must be called in the same step as the merge.
     */
    public MergeResult onMerged(Replica replica, ReplicaMessage.Replicate write, MergeResult merge) {
        if (!write.reportConcurrent() || !write.record().siblings().isEmpty()) {
            return merge;
        }
        Record reported =
                merge.concurrent() == null ? Record.empty() : merge.concurrent().filled();
        Record fenced = fence(replica, write.key(), write.announced(), reported, write.timeoutNanos());
        return fenced == reported ? merge : new MergeResult(merge.changed(), new RecordExcerpt(fenced, DotSet.empty()));
    }

    /** Does the same for each delete of a batch. */
    public BatchMergeResult onMerged(Replica replica, ReplicaMessage.ReplicateAll batch, BatchMergeResult merge) {
        if (!batch.reportConcurrent()) {
            return merge;
        }
        Map<ByteKey, KeyedRecord> reports = new TreeMap<>();
        merge.concurrent().forEach(report -> reports.put(new ByteKey(report.key()), report));
        for (KeyedRecord write : batch.entries()) {
            if (write.record().siblings().isEmpty()) {
                ByteKey key = new ByteKey(write.key());
                Record reported = reports.containsKey(key) ? reports.get(key).record() : Record.empty();
                Record fenced = fence(replica, write.key(), write.dots(), reported, batch.timeoutNanos());
                if (fenced != reported) {
                    reports.put(key, new KeyedRecord(write.key(), fenced, DotSet.empty()));
                }
            }
        }
        return new BatchMergeResult(merge.changed(), List.copyOf(reports.values()), merge.bases());
    }

    /** Returns the record to report: the given one, or the current one if it has the end of an earlier chain. */
    private Record fence(Replica replica, byte[] key, DotSet delete, Record reported, long timeoutNanos) {
        HashedKey hashed = new HashedKey(replica, key);
        Record values = reported;
        UpdateChain chain = chains.get(hashed);
        if (chain != null && chain.precedes(delete, reported)) {
            Record current = replica.current(key);
            values = current.hasTimestamp(chain.latest) ? current.withheld() : reported;
        }
        if (!values.siblings().isEmpty()) {
            long endNanos = now.getAsLong() + Math.min(timeoutNanos, MAX_FENCE_NANOS);
            fences.put(hashed, new ValueFence(values.withheld(), endNanos));
        }
        return values;
    }
}
