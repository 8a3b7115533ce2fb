package io.whorl.core.feature.changes;

import io.whorl.core.message.FollowMessage.FollowQuery;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The stamps of one bucket's replicas on this node. A stamp names one state of a replica, and is never used again in this
 * incarnation. The lane of a replica sets its stamp, and any lane can compare a watch with all of them.
 */
final class StampTable {
    /** The stamp of a replica that may have changed since a follower last asked. It equals no stamp in a watch. */
    static final long NONE = 0;

    private final AtomicLongArray stamps;
    private final AtomicLong latest = new AtomicLong();
    private final Queue<Runnable> waiters = new ConcurrentLinkedQueue<>();

    StampTable(int partitions) {
        this.stamps = new AtomicLongArray(partitions);
    }

    /** Encodes the stamps of partitions as {@link FollowQuery#watched}. */
    static byte[] encode(Map<Integer, Long> stampsByPartition) {
        ByteBuffer out = ByteBuffer.allocate(stampsByPartition.size() * FollowQuery.WATCHED_BYTES);
        stampsByPartition.forEach(
                (partition, stamp) -> out.putChar((char) partition.intValue()).putLong(stamp));
        return out.array();
    }

    boolean hasStamp(int partition) {
        return stamps.get(partition) != NONE;
    }

    /** Returns the stamp of a partition, which is a new one if it had none. */
    long stamp(int partition) {
        if (!hasStamp(partition)) {
            stamps.set(partition, latest.incrementAndGet());
        }
        return stamps.get(partition);
    }

    /** Withdraws the stamp of a partition, and runs the waiters. */
    void clear(int partition) {
        if (stamps.getAndSet(partition, NONE) != NONE) {
            for (Runnable waiter = waiters.poll(); waiter != null; waiter = waiters.poll()) {
                waiter.run();
            }
        }
    }

    /** Runs a task once, on the lane that next withdraws a stamp. To miss nothing, compare the stamps afterwards. */
    void onNextChange(Runnable waiter) {
        waiters.add(waiter);
    }

    /** Returns the watched partitions that still have the stamps of the watch. */
    BitSet unchanged(byte[] watched) {
        BitSet unchanged = new BitSet(stamps.length());
        for (ByteBuffer in = ByteBuffer.wrap(watched); in.hasRemaining(); ) {
            int partition = in.getChar();
            long stamp = in.getLong();
            if (partition < stamps.length() && stamp != NONE && stamps.get(partition) == stamp) {
                unchanged.set(partition);
            }
        }
        return unchanged;
    }
}
