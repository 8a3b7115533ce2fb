package io.whorl.internal.lane;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Decides whether a thread that submits a task to an idle lane runs the task itself, or hands it to the lane's thread.
 * Thread-safe.
 *
 * <p>Running the task saves waking a thread, which is right for a lone request. Under load, however, an event loop
 * would run the tasks of all lanes one after another, and the node would use a single processor. A task is therefore
 * handed off if another lane has work at the same time. That rule needs no clock and no threshold, and stops applying
 * as soon as the load ends.
 *
 * <p>An event loop that ran each task at once would never see a second lane with work, however many messages were
 * waiting in its sockets. An event loop therefore first distributes all that it has read, and decides afterwards. That
 * also pays off if it never hands off, because the writes from all its sockets then share one group commit.
 */
final class HandOffPolicy {
    /** Never hands off, and knows no event loop. */
    static final HandOffPolicy NEVER = never(() -> null);

    private final List<CombiningLane> lanes;
    private final Supplier<Executor> currentLoop;

    /**
     * @param lanes the data lanes of the node; the list must be complete before the first task is submitted
     * @param currentLoop returns the event loop of the calling thread, or null if the thread is not an event loop
     */
    HandOffPolicy(List<CombiningLane> lanes, Supplier<Executor> currentLoop) {
        this.lanes = lanes;
        this.currentLoop = currentLoop;
    }

    /** Returns a policy that never hands off. Without processors to spare, no other thread could run anyway. */
    static HandOffPolicy never(Supplier<Executor> currentLoop) {
        return new HandOffPolicy(List.of(), currentLoop);
    }

    /** Returns true if the lane's own thread should run the lane's tasks. */
    boolean shouldHandOff(CombiningLane lane) {
        for (int i = 0; i < lanes.size(); i++) {
            CombiningLane other = lanes.get(i);
            if (other != lane && other.hasWork()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the calling thread's event loop if the decision has to wait for the end of its reads, or else null. */
    Executor deferringLoop() {
        return currentLoop.get();
    }
}
