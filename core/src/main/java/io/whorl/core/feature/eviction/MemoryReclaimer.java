package io.whorl.core.feature.eviction;

import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.meter.Counter;
import io.whorl.core.replica.Replica;
import io.whorl.core.spi.SpaceReserve;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.version.DotSet;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The part of a shard that frees memory on a node without a data directory. It first cuts the longest dot logs, and
 * then evicts from the largest bounded bucket, even if that is below its bound. A peer that lacks a dot which was cut
 * catches up with a stream, and a follower with a listing.
 *
 * <p>The {@link SpaceReserve} admits writes as if this memory were free, so no write waits for another lane. Instead, a
 * lane that finds the shortage critical reclaims before it starts the next write. Confined to the lane, except for
 * {@link #wake}.
 */
public final class MemoryReclaimer {
    private final ShardContext shard;
    private final SpaceReserve reserve;
    private final Evictor evictor;
    private final int lanes;
    private final AtomicBoolean awake = new AtomicBoolean();

    private MemoryReclaimer(ShardContext shard, SpaceReserve reserve, Evictor evictor, int lanes) {
        this.shard = shard;
        this.reserve = reserve;
        this.evictor = evictor;
        this.lanes = lanes;
    }

    /** Creates the reclaimer of a lane, which {@code usages} wakes when memory is short. */
    public static MemoryReclaimer start(
            ShardContext shard, SpaceReserve reserve, Evictor evictor, BucketUsages usages) {
        MemoryReclaimer reclaimer = new MemoryReclaimer(shard, reserve, evictor, usages.lanes());
        usages.add(reclaimer);
        return reclaimer;
    }

    /** Reclaims in the background, one step in each task. Callable on any thread. */
    void wake() {
        if (!awake.get() && awake.compareAndSet(false, true)) {
            shard.execute(() -> {
                awake.set(false);
                if (step(false)) {
                    wake();
                }
            });
        }
    }

    /** Reclaims at once if the background steps have fallen behind. Called before each request and each message. */
    public void reclaimIfCritical() {
        boolean progress = true;
        while (progress && reserve.isCritical() && !shard.requests().isStopped()) {
            progress = step(true);
        }
    }

    /** Returns false if this lane has nothing to free, or need not. */
    private boolean step(boolean urgent) {
        if (cutLogs()) {
            return true;
        }
        long bytes = reserve.bytesToEvict();
        if (bytes <= 0 || !evictor.giveWay(bytes / lanes, urgent)) {
            return false;
        }
        // The memory is free only when the eviction is stored. If the engine rejects it, another would fail as well.
        long staged = evictor.bytes();
        shard.commits().flush();
        return evictor.bytes() <= staged;
    }

    /** Halves this lane's dot logs if they exceed its share. Returns true if it removed entries. */
    private boolean cutLogs() {
        long maxEntries = reserve.maxLogEntries();
        if (maxEntries == Long.MAX_VALUE) {
            return false;
        }
        shard.commits().flush();
        List<Replica> logging = shard.replicas().openReplicas().stream()
                .filter(replica -> !replica.health().isQuarantined()
                        && replica.maintenance().isLogging())
                .toList();
        long[] sizes = logging.stream()
                .mapToLong(replica -> replica.maintenance().logSize())
                .toArray();
        long entries = Arrays.stream(sizes).sum();
        if (entries <= maxEntries / lanes) {
            return false;
        }
        long limit = commonLimit(sizes, entries / 2);
        boolean removed = false;
        for (Replica replica : logging) {
            if (replica.maintenance().logSize() > limit) {
                removed |= StorageFailure.runUnlessQuarantined(
                        () -> cutLog(replica, limit), failure -> shard.onQuarantine());
            }
        }
        return removed;
    }

    private void cutLog(Replica replica, long limit) {
        DotSet owed = replica.maintenance().owed();
        DotSet removed = replica.maintenance().cutLog(limit);
        shard.meters().add(Counter.DOTS_PRUNED, removed.size());
        // A reachable peer has nearly always received the dots, even if it has not reported them yet.
        boolean allUp = shard.slots(replica.id(), replica.bucket()).slots().readers().stream()
                .allMatch(node -> node.equals(shard.self()) || shard.isReachable(node));
        if (!allUp) {
            shard.meters()
                    .add(Counter.DOT_LOG_OVERFLOWS, removed.intersect(owed).size());
        }
    }

    /** Returns the highest limit with which logs of the given sizes have at most {@code total} entries together. */
    static long commonLimit(long[] sizes, long total) {
        long[] ascending = sizes.clone();
        Arrays.sort(ascending);
        long left = total;
        for (int i = 0; i < ascending.length; i++) {
            long limit = left / (ascending.length - i);
            if (ascending[i] > limit) {
                return limit;
            }
            left -= ascending[i];
        }
        return Long.MAX_VALUE;
    }
}
