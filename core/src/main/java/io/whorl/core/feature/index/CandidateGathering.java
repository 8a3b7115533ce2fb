package io.whorl.core.feature.index;

import io.whorl.core.message.CandidatePage;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The callback that the lanes share when each scans its own partitions for one request. The caller receives all their
 * pages, or the first failure. Thread-safe.
 */
public final class CandidateGathering implements Callback<List<CandidatePage>> {
    private final Callback<List<CandidatePage>> caller;
    private final Queue<CandidatePage> pages = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pendingLanes;
    private final AtomicBoolean failed = new AtomicBoolean();

    public CandidateGathering(int lanes, Callback<List<CandidatePage>> caller) {
        this.pendingLanes = new AtomicInteger(lanes);
        this.caller = caller;
    }

    @Override
    public void onSuccess(List<CandidatePage> ofLane) {
        pages.addAll(ofLane);
        if (pendingLanes.decrementAndGet() == 0) {
            caller.onSuccess(List.copyOf(pages));
        }
    }

    /** A lane that has failed stays pending, so the request can no longer succeed. */
    @Override
    public void onFailure(Failure failure) {
        if (failed.compareAndSet(false, true)) {
            caller.onFailure(failure);
        }
    }

    @Override
    public boolean isAwaited() {
        return caller.isAwaited();
    }
}
