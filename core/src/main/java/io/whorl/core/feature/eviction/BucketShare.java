package io.whorl.core.feature.eviction;

import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.feature.eviction.EvictionRound.OldestKeys;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.store.index.SizeLedger;
import io.whorl.core.store.index.SizeLedger.ListedKey;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * One lane's replicas of a bounded bucket. It surveys them, lists their oldest keys for an {@link EvictionRound}, and
 * evicts from them. Confined to the lane, except where a method says otherwise.
 */
final class BucketShare implements SizeLedger.SizeAccount {
    /** Bounds the time for which a round occupies the lane. */
    private static final int MAX_KEYS_PER_ROUND = 4_096;

    /** The same for the evictions that a lane makes by itself, for which a write may be waiting. */
    private static final int MAX_KEYS_PER_STEP = 1_024;

    /** What a key may take on the heap beyond its size in the ledger, with its entry in the expiry index. */
    private static final int HEAP_BYTES_PER_KEY = 200;

    private static final int SURVEY_PAGE_BYTES = 256 << 10;
    private static final long RECOUNT_DELAY_NANOS = 1_000_000_000L;

    private final ShardContext shard;
    private final BucketUsage usage;
    private final Runnable onOverflow;

    /** The replicas that have a ledger, by partition. */
    private final Map<Integer, Replica> replicas = new TreeMap<>();

    private volatile long maxBytes;
    private int minCapacity;
    private boolean countScheduled;

    /** By how much writes have grown the replicas since the last call of {@link #evictOverflow}, while near the limit. */
    private long overflowGrowth;

    /** The size that the node must not keep after that growth. */
    private long overflowLimit;

    /** @param onOverflow called during a write, if {@link #evictOverflow} has to be called after it */
    BucketShare(ShardContext shard, BucketUsage usage, long maxBytes, Runnable onOverflow) {
        this.shard = shard;
        this.usage = usage;
        this.maxBytes = maxBytes;
        this.onOverflow = onOverflow;
    }

    // ---- the replicas

    /** Gives a replica a ledger, unless it has one. */
    void add(Replica replica) {
        if (replicas.putIfAbsent(replica.id().partition(), replica) == null) {
            replica.store().openLedger(this, replica.isUntouched());
            if (!ledger(replica).isCounted()) {
                scheduleCount(0);
            }
        }
    }

    /** Closes the ledger of a partition's replica, if it has one. */
    void remove(int partition) {
        Replica replica = replicas.remove(partition);
        if (replica != null) {
            replica.store().closeLedger();
        }
    }

    /** Closes all ledgers. A round in flight still ends, but evicts nothing here. */
    void close() {
        List.copyOf(replicas.keySet()).forEach(this::remove);
    }

    void setMaxBytes(long bytes) {
        if (bytes != maxBytes) {
            maxBytes = bytes;
            usage.onBoundChanged(this);
        }
    }

    void setMinCapacity(int keys) {
        minCapacity = keys;
    }

    /** Returns the size of the bucket in all lanes of the node. */
    long nodeBytes() {
        return usage.bytes();
    }

    /** Returns the size of the bucket in this lane. */
    long laneBytes() {
        return replicas.values().stream()
                .mapToLong(replica -> ledger(replica).bytes())
                .sum();
    }

    private static SizeLedger ledger(Replica replica) {
        return replica.store().ledger();
    }

    // ---- the account

    /** Callable on any thread. */
    @Override
    public long maxBytes() {
        return maxBytes;
    }

    @Override
    public int minCapacity() {
        return minCapacity;
    }

    @Override
    public void onKeysChanged(long delta) {
        usage.addKeys(delta);
    }

    @Override
    public void onWritten(long deltaBytes) {
        usage.add(deltaBytes, this);
        if (deltaBytes <= 0) {
            return;
        }
        // The next write may be stored before its eviction is, so the limit leaves room for one of the same size. That
        // is not possible if the bucket holds only one such value.
        long limit = 2 * Math.min(maxBytes, Long.MAX_VALUE / 2) - (deltaBytes <= maxBytes / 2 ? deltaBytes : 0);
        if (usage.bytes() > limit) {
            overflowGrowth += deltaBytes;
            overflowLimit = limit;
            onOverflow.run();
        }
    }

    @Override
    public void onCorrected(long deltaBytes) {
        usage.add(deltaBytes, this);
    }

    @Override
    public void onReset() {
        scheduleCount(RECOUNT_DELAY_NANOS);
    }

    // ---- surveys

    private void scheduleCount(long delayNanos) {
        if (countScheduled) {
            return;
        }
        countScheduled = true;
        shard.schedule(
                delayNanos,
                () -> afterSurveys(() -> {
                    countScheduled = false;
                    if (!replicas.values().stream()
                            .allMatch(replica -> ledger(replica).isCounted())) {
                        scheduleCount(RECOUNT_DELAY_NANOS); // A quarantined replica is counted once it is rebuilt.
                    }
                }));
    }

    /**
     * Runs a task on the lane, once the ledgers of all readable replicas know their oldest keys. Each page of a survey
     * is a task of its own, so that requests go on. Callable on any thread.
     */
    void afterSurveys(Runnable task) {
        shard.execute(() -> {
            if (surveyPage()) {
                afterSurveys(task);
            } else {
                task.run();
            }
        });
    }

    /** Reads one page for a ledger that needs a survey. Returns false if none does. */
    private boolean surveyPage() {
        for (Replica replica : replicas.values()) {
            if (!replica.health().isQuarantined() && ledger(replica).needsSurvey()) {
                StorageFailure.runUnlessQuarantined(
                        () -> replica.steps().run(() -> replica.store().ledger().survey(SURVEY_PAGE_BYTES)),
                        failure -> shard.onQuarantine());
                return true;
            }
        }
        return false;
    }

    /** Callable on any thread. */
    void execute(Runnable task) {
        shard.execute(task);
    }

    void schedule(long delayNanos, Runnable task) {
        shard.schedule(delayNanos, task);
    }

    // ---- evictions

    /** The position in one replica's list while the lists are merged. */
    private record ListHead(Replica replica, ListedKey listed, Iterator<ListedKey> rest)
            implements Comparable<ListHead> {
        @Override
        public int compareTo(ListHead other) {
            return listed.compareTo(other.listed);
        }
    }

    /**
     * Lists the expired keys of this lane and then the oldest, until they have the given size or the next one is not
     * known.
     */
    OldestKeys listOldest(long bytes) {
        return listOldest(bytes, MAX_KEYS_PER_ROUND, replica -> true);
    }

    private OldestKeys listOldest(long bytes, int maxKeys, Predicate<Replica> included) {
        long now = shard.clock().lower();
        Queue<ListHead> heads = new PriorityQueue<>();
        for (Replica replica : replicas.values()) {
            Iterator<ListedKey> keys = ledger(replica).inEvictionOrder(now);
            if (keys.hasNext() && included.test(replica)) {
                heads.add(new ListHead(replica, keys.next(), keys));
            }
        }
        List<Victim> victims = new ArrayList<>();
        long listedBytes = 0;
        while (!heads.isEmpty() && listedBytes < bytes && victims.size() < maxKeys) {
            ListHead head = heads.remove();
            victims.add(new Victim(head.replica, head.listed));
            listedBytes += head.listed.bytes();
            if (head.rest.hasNext()) {
                heads.add(new ListHead(head.replica, head.rest.next(), head.rest));
            } else if (!ledger(head.replica).listsAllKeys()) {
                return new OldestKeys(victims, false);
            }
        }
        return new OldestKeys(victims, heads.isEmpty());
    }

    /**
     * Evicts keys that a round has selected.
     *
     * @param forced whether to evict from the partitions in which another node comes first
     * @return false if some keys were left to other nodes, or could not be evicted
     */
    boolean evict(List<Victim> victims, boolean forced) {
        Map<Integer, List<ListedKey>> byPartition = new TreeMap<>();
        for (Victim victim : victims) {
            int partition = victim.replica().id().partition();
            if (replicas.get(partition) == victim.replica()
                    && ledger(victim.replica()).isCurrent(victim.listed())) {
                byPartition.computeIfAbsent(partition, any -> new ArrayList<>()).add(victim.listed());
            }
        }
        boolean all = true;
        for (Map.Entry<Integer, List<ListedKey>> entry : byPartition.entrySet()) {
            Replica replica = replicas.get(entry.getKey());
            all &= mayEvict(replica, forced) && evict(replica, entry.getValue());
        }
        // On a full disk the evictions may fail, and another round at once would only fail again.
        return all && shard.hasSpace();
    }

    /**
     * Keeps the node below twice its bound when the writes outpace the rounds. There is no time to ask the other lanes,
     * so this lane evicts its own oldest keys. It evicts only as much as the writes have added: if the bound was
     * lowered, the rest is the work of rounds.
     */
    void evictOverflow() {
        long excess = Math.min(overflowGrowth, usage.bytes() - overflowLimit);
        overflowGrowth = 0;
        while (excess > 0) {
            long evicted = evictOldest(excess);
            if (evicted == 0) {
                return;
            }
            excess -= evicted;
        }
    }

    /**
     * Takes one step to free up to about the given amount of heap, whatever the bound: a page of a survey, or an
     * eviction. Returns false if this lane has nothing to evict.
     */
    boolean giveWay(long heapBytes) {
        double countedBytes = usage.bytes();
        double fraction = countedBytes / Math.max(1, countedBytes + HEAP_BYTES_PER_KEY * usage.keys());
        return surveyPage() || evictOldest(Math.max(1, (long) (heapBytes * fraction))) > 0;
    }

    /** Returns true if this lane has much less of the bucket than the average lane. */
    boolean isBelowAverage(int lanes) {
        return 4 * laneBytes() * lanes < 3 * nodeBytes();
    }

    /** Evicts some of this lane's oldest keys without a round, up to about the given size. Returns their size. */
    private long evictOldest(long bytes) {
        List<Victim> victims = listOldest(bytes, MAX_KEYS_PER_STEP, replica -> mayEvict(replica, true))
                .victims();
        evict(victims, true);
        long evicted = 0;
        for (Victim victim : victims) {
            evicted += ledger(victim.replica()).isCurrent(victim.listed())
                    ? 0
                    : victim.listed().bytes();
        }
        return evicted;
    }

    private boolean mayEvict(Replica replica, boolean forced) {
        ReplicaSlots slots = shard.slots(replica.id(), replica.bucket()).slots();
        if (!slots.isReader(shard.self()) || shard.hasStopped(replica.id().partition())) {
            return false;
        }
        return forced || isFirstReachable(slots);
    }

    private boolean isFirstReachable(ReplicaSlots slots) {
        for (NodeId node : slots.readers()) {
            if (node.equals(shard.self()) || shard.isReachable(node)) {
                return node.equals(shard.self());
            }
        }
        return false;
    }

    /** Returns false if the replica turned out to be unreadable. */
    private boolean evict(Replica replica, List<ListedKey> keys) {
        return StorageFailure.runUnlessQuarantined(
                () -> {
                    for (int from = 0; from < keys.size(); from += Eviction.MAX_KEYS) {
                        Eviction.begin(
                                shard, replica, keys.subList(from, Math.min(keys.size(), from + Eviction.MAX_KEYS)));
                    }
                },
                failure -> shard.onQuarantine());
    }
}
