package io.whorl.internal.transaction;

import io.whorl.internal.request.RequestDispatcher;
import io.whorl.internal.request.UpdateQueues;
import io.whorl.internal.request.UpdateQueues.UpdateTurn;
import java.util.ArrayList;
import java.util.List;

/**
 * The turns of one call of {@code transact} among the transactions of its node or client that write the same registers. Only
 * one of those can commit at a time, and the attempts of the others would slow it down.
 *
 * <p>The turns only save work, so they are not exclusive: a waiting transaction overtakes one that has stalled. Their queues
 * are separate from those of {@code update}, which must not wait for a transaction that a backup has paused.
 */
final class TransactionTurns implements AutoCloseable {
    /**
     * A transaction overtakes after an eighth of its timeout, but after this long at the latest. If it overtook a rival that is
     * merely slow, both would get slower, and more and more would overtake.
     */
    private static final long MAX_STALL_NANOS = 2_000_000_000L;

    private final RequestDispatcher requests;
    private final long stallNanos;
    private final long deadline;
    private final List<UpdateTurn> turns = new ArrayList<>();

    TransactionTurns(RequestDispatcher requests, long timeoutNanos) {
        this.requests = requests;
        this.stallNanos = Math.min(MAX_STALL_NANOS, timeoutNanos / 8);
        this.deadline = requests.platform().nanoTime() + timeoutNanos;
    }

    /**
     * Takes the turns for the registers that a run changes, unless an earlier run has taken any.
     *
     * @param used in ascending order, so that two transactions do not wait for each other
     * @return true if the caller had to wait, so that the run's reads are probably out of date
     */
    boolean awaitFor(List<UsedRegister> used) {
        if (!turns.isEmpty()) {
            return false;
        }
        UpdateQueues queues = requests.updates();
        Thread caller = Thread.currentThread();
        boolean hasWaited = false;
        for (UsedRegister register : used) {
            if (register.isChanged()) {
                long queueOfBucket = ~register.bucket().number();
                UpdateTurn turn = queues.enterSlow(
                        queueOfBucket, register.key(), stallNanos, deadline, () -> requests.wake(caller));
                turns.add(turn);
                hasWaited |= !turn.isGranted();
                turn.await();
            }
        }
        return hasWaited;
    }

    @Override
    public void close() {
        turns.forEach(UpdateTurn::end);
    }
}
