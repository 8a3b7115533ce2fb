package io.whorl.core.membership.liveness;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits hedges to a share of all requests, so that they cannot feed an overload. Half of the saved budget is reserved for
 * the reads that are in flight when a peer stalls. Thread-safe; concurrent callers may exceed the limits by one step each.
 */
final class HedgeBudget {

    static final int REQUESTS_PER_HEDGE = 64;
    static final int MAX_SAVED_HEDGES = 256;

    private static final int MAX_CREDIT = MAX_SAVED_HEDGES * REQUESTS_PER_HEDGE;

    private final AtomicInteger credit = new AtomicInteger(MAX_CREDIT);

    void onRequest() {
        if (credit.get() < MAX_CREDIT) {
            credit.incrementAndGet();
        }
    }

    boolean trySpend(boolean mayUseReserve) {
        boolean isAffordable = credit.get() - REQUESTS_PER_HEDGE >= (mayUseReserve ? 0 : MAX_CREDIT / 2);
        if (isAffordable) {
            credit.addAndGet(-REQUESTS_PER_HEDGE);
        }
        return isAffordable;
    }
}
