package io.whorl.core.node.cluster;

import io.whorl.core.ring.state.ClusterChange.MoveId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Lets the moves that a node drives end in waves, so that many share one epoch. Every epoch costs all nodes several
 * syncs, and delays the requests that are in flight while some nodes know it and others do not.
 *
 * <p>A move waits for its wave after its data has been copied, and before the old owner stops serving reads. The wait
 * therefore interrupts no reads. A wave begins when half of the moves are waiting, so the other half keeps the links busy
 * until new moves have started. Small slots are copied faster than an epoch is agreed, so they all end in one wave.
 */
final class MoveWaves {
    /** Keeps slow or stalled moves from holding up the others. */
    private static final long MAX_WAIT_NANOS = 3_000_000_000L;

    /** How long half of the moves wait for the other half. */
    private static final long MIN_WAIT_NANOS = 500_000_000L;

    /** How long the moves of a wave that are ready to end wait for the rest of it. */
    private static final long MAX_STRAGGLE_NANOS = 250_000_000L;

    /** Since when each move has been waiting, oldest first. */
    private final Map<MoveId, Long> waiting = new LinkedHashMap<>();

    /** Replaced instead of modified, because other lanes read it. */
    private volatile Set<MoveId> released = Collections.emptySet();

    private long releasedAt;

    /** Returns true if the move's wave has begun. May be called on any thread. */
    boolean isReleased(MoveId move) {
        return released.contains(move);
    }

    /** Records that the data of a move has been copied. */
    void onCopied(MoveId move, long now) {
        if (!isReleased(move)) {
            waiting.putIfAbsent(move, now);
        }
    }

    /**
     * Forgets the moves that have ended, and returns true if a wave is due.
     *
     * @param driven the moves that this node drives
     */
    boolean update(Set<MoveId> driven, long now) {
        waiting.keySet().retainAll(driven);
        Set<MoveId> ending = new LinkedHashSet<>(released);
        ending.retainAll(driven);
        released = ending;
        return isDue(driven.size() - ending.size(), now);
    }

    /** Begins a wave of all moves that are waiting. */
    void begin(long now) {
        Set<MoveId> ending = new LinkedHashSet<>(released);
        ending.addAll(waiting.keySet());
        waiting.clear();
        releasedAt = now;
        released = ending;
    }

    private boolean isDue(int unreleased, long now) {
        if (waiting.isEmpty()) {
            return false;
        }
        long waitedNanos = now - waiting.values().iterator().next();
        return waiting.size() >= unreleased
                || waitedNanos >= (2 * waiting.size() >= unreleased ? MIN_WAIT_NANOS : MAX_WAIT_NANOS);
    }

    /** Returns true if the given moves should wait, because further moves of their wave are about to be finished. */
    boolean hasStragglers(Set<MoveId> finished, long now) {
        return now - releasedAt < MAX_STRAGGLE_NANOS && !finished.containsAll(released);
    }
}
