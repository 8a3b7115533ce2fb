package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Lock;
import io.whorl.api.Locks;
import io.whorl.api.Outcome;
import io.whorl.api.WhorlException;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.Kernel;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Judges what the callers of one lock see.
 *
 * <ul>
 *   <li>Tokens are unique, and a token is higher than all that were returned before its call began. A resource that
 *       checks tokens therefore rejects every former owner.
 *   <li>A lock that reports that it is held has the highest token. So there is at most one such lock, and the resource
 *       accepts its writes. A forced release exempts the tenures that it may have hit.
 *   <li>While there are no faults, no caller overtakes one that has had the time to join the queue.
 * </ul>
 */
final class LockHistory {
    /** The time within which a waiter has joined the queue, if there are no faults. */
    private static final long JOIN_NANOS = Kernel.SECOND;

    private final World world;
    private final String key;
    private final NavigableSet<Long> tokens = new TreeSet<>(List.of(0L));
    private final List<AcquireCall> waiting = new ArrayList<>();
    private final List<LockTenure> open = new ArrayList<>();
    private boolean requiresOrder;
    /** The forced releases that are in flight, or whose outcome is unknown. */
    private int openReleases;

    private long lastReleaseEndedAt = -1;

    /**
     * A call of {@code acquire}.
     *
     * @param highestToken the highest token when the call began
     * @param isFirstLocally true if no other thread of the process was waiting
     */
    record AcquireCall(SimulatedPlatform process, long calledAt, long highestToken, boolean isFirstLocally) {}

    private record LockTenure(SimulatedPlatform process, Lock lock, long calledAt) {}

    LockHistory(World world, String key) {
        this.world = world;
        this.key = key;
    }

    String key() {
        return key;
    }

    /** Checks the order of the waiters from now on. */
    void onFaultsEnded() {
        requiresOrder = true;
    }

    AcquireCall onCalled(SimulatedPlatform process) {
        boolean isFirstLocally = waiting.stream().noneMatch(other -> other.process() == process);
        AcquireCall call = new AcquireCall(process, world.now(), tokens.last(), isFirstLocally);
        waiting.add(call);
        return call;
    }

    void onFailed(AcquireCall call) {
        waiting.remove(call);
    }

    void onAcquired(AcquireCall call, Lock lock) {
        waiting.remove(call);
        waiting.removeIf(other -> !other.process().isAlive());
        if (lock.token() <= call.highestToken() || !tokens.add(lock.token())) {
            fail(lock + " was returned twice, or for a call that began after token " + call.highestToken());
        }
        open.add(new LockTenure(call.process(), lock, call.calledAt()));
        checkExclusion();
        for (AcquireCall other : waiting) {
            long headStart = call.calledAt() - other.calledAt();
            if (requiresOrder && other.isFirstLocally() && headStart > JOIN_NANOS) {
                fail(lock + " went to a caller that came " + headStart / Kernel.MILLI + " ms after another");
            }
        }
    }

    void forceRelease(Locks locks) {
        openReleases++;
        try {
            locks.forceRelease(key);
        } catch (WhorlException e) {
            openReleases -= e.outcome() == Outcome.NOT_APPLIED ? 1 : 0;
            throw e;
        }
        openReleases--;
        lastReleaseEndedAt = world.now();
    }

    /** Records that an owner is about to close its lock. */
    void onClosing(Lock lock) {
        open.removeIf(tenure -> tenure.lock() == lock);
    }

    void checkExclusion() {
        open.removeIf(tenure -> !tenure.process().isAlive());
        for (LockTenure tenure : open) {
            boolean mayBeRevoked = openReleases > 0 || lastReleaseEndedAt >= tenure.calledAt();
            if (!mayBeRevoked
                    && tenure.lock().token() < tokens.last()
                    && tenure.lock().isHeld()) {
                fail(tenure.lock() + " is held although another caller has got token " + tokens.last());
            }
        }
    }

    private void fail(String detail) {
        world.violations().add(Checker.UNSAFE_LOCK, detail);
    }
}
