package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Lock;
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
 *       accepts its writes. A forced release may break this rule.
 *   <li>While there are no faults, no caller overtakes one that has had the time to join the queue.
 * </ul>
 */
final class LockHistory {
    /** The time within which a waiter has joined the queue, if there are no faults. */
    private static final long JOIN_NANOS = Kernel.SECOND;

    private final World world;
    private final String key;
    private final boolean isRevocable;
    private final NavigableSet<Long> tokens = new TreeSet<>(List.of(0L));
    private final List<AcquireCall> waiting = new ArrayList<>();
    private final List<LockTenure> open = new ArrayList<>();
    private boolean requiresOrder;

    /**
     * A call of {@code acquire}.
     *
     * @param highestToken the highest token when the call began
     * @param isFirstLocally true if no other thread of the process was waiting
     */
    record AcquireCall(SimulatedPlatform process, long calledAt, long highestToken, boolean isFirstLocally) {}

    private record LockTenure(SimulatedPlatform process, Lock lock) {}

    /** @param isRevocable true if callers release the lock by force */
    LockHistory(World world, String key, boolean isRevocable) {
        this.world = world;
        this.key = key;
        this.isRevocable = isRevocable;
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
        open.add(new LockTenure(call.process(), lock));
        checkExclusion();
        for (AcquireCall other : waiting) {
            long headStart = call.calledAt() - other.calledAt();
            if (requiresOrder && other.isFirstLocally() && headStart > JOIN_NANOS) {
                fail(lock + " went to a caller that came " + headStart / Kernel.MILLI + " ms after another");
            }
        }
    }

    /** Records that an owner is about to close its lock. */
    void onClosing(Lock lock) {
        open.removeIf(tenure -> tenure.lock() == lock);
    }

    void checkExclusion() {
        open.removeIf(tenure -> !tenure.process().isAlive());
        for (LockTenure tenure : open) {
            if (!isRevocable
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
