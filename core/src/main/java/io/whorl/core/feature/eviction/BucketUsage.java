package io.whorl.core.feature.eviction;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The size of a node's replicas of one bounded bucket. It decides when an {@link EvictionRound} begins; at most one runs
 * at a time. Thread-safe.
 *
 * <p>The replicas of a partition are equal, so their nodes usually reach the bound together, and select the same keys.
 * An ordinary round therefore evicts only from the partitions in which this node is the first reachable replica node.
 * If that leaves the node over the bound, the node waits for the others. They may be below their own bounds, or may have
 * failed. So after a short wait, or at one and a half times the bound, a <em>forced</em> round evicts from all
 * partitions.
 */
final class BucketUsage {
    /** A round frees up to this fraction of the bound more than it must, so that a message carries many deletes. */
    private static final int SLACK_DIVISOR = 16;

    private static final long WAIT_NANOS = 250_000_000L;

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong keys = new AtomicLong();
    private final AtomicReferenceArray<BucketShare> shares;
    private final AtomicBoolean roundRunning = new AtomicBoolean();

    /** Identifies the current wait for other nodes; null unless the node has been over the bound since a round ended. */
    private final AtomicReference<Object> wait = new AtomicReference<>();

    /** During a wait, the size at which the next round begins. */
    private volatile long nextRoundBytes;

    /** Whether the wait has lasted too long. */
    private volatile boolean overdue;

    BucketUsage(int lanes) {
        this.shares = new AtomicReferenceArray<>(lanes);
    }

    /** @param share null if the lane no longer knows the bucket as bounded */
    void setShare(int lane, BucketShare share) {
        shares.set(lane, share);
    }

    long bytes() {
        return bytes.get();
    }

    long keys() {
        return keys.get();
    }

    void addKeys(long delta) {
        keys.addAndGet(delta);
    }

    /** Returns the size below which a round evicts nothing more. */
    static long targetBytes(long maxBytes) {
        return maxBytes - maxBytes / SLACK_DIVISOR;
    }

    /** Changes the size, and begins a round if one is due. The round runs in later tasks. */
    void add(long deltaBytes, BucketShare caller) {
        long total = bytes.addAndGet(deltaBytes);
        if (total > caller.maxBytes()) {
            if (deltaBytes >= 0) {
                beginRoundIfDue(caller);
            }
        } else if (wait.get() != null) {
            endWait();
        }
    }

    /** Called when the bound has changed, which makes the current wait meaningless. */
    void onBoundChanged(BucketShare caller) {
        endWait();
        beginRoundIfDue(caller);
    }

    private void endWait() {
        wait.set(null);
        overdue = false;
    }

    private void beginRoundIfDue(BucketShare caller) {
        long maxBytes = caller.maxBytes();
        long total = bytes.get();
        boolean due = total > maxBytes && (overdue || wait.get() == null || total > nextRoundBytes);
        if (!due || roundRunning.get() || !roundRunning.compareAndSet(false, true)) {
            return;
        }
        List<BucketShare> participants = new ArrayList<>(shares.length());
        for (int lane = 0; lane < shares.length(); lane++) {
            BucketShare share = shares.get(lane);
            if (share != null) {
                participants.add(share);
            }
        }
        if (participants.isEmpty()) {
            roundRunning.set(false);
            return;
        }
        boolean forced = overdue || total - maxBytes > maxBytes / 2;
        new EvictionRound(this, participants, maxBytes, forced).begin();
    }

    /**
     * Called on the lane that has finished a round.
     *
     * @param forced whether the round was forced
     * @param continues true if the round evicted all keys that it selected, so that another round is worthwhile
     */
    void onRoundEnded(BucketShare caller, boolean forced, boolean continues) {
        long maxBytes = caller.maxBytes();
        long total = bytes.get();
        if (total <= maxBytes) {
            endWait();
        } else if (continues) {
            nextRoundBytes = 0;
        } else {
            nextRoundBytes = total + maxBytes / SLACK_DIVISOR;
            if (forced && overdue) {
                endWait(); // Nothing can be evicted at the moment, so the next attempt comes after another wait.
            }
            beginWait(caller);
        }
        roundRunning.set(false);
        beginRoundIfDue(caller);
    }

    private void beginWait(BucketShare caller) {
        Object current = new Object();
        if (wait.compareAndSet(null, current)) {
            caller.schedule(WAIT_NANOS, () -> {
                if (wait.get() == current) {
                    overdue = true;
                    beginRoundIfDue(caller);
                }
            });
        }
    }
}
