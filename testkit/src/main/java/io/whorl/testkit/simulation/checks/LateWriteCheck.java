package io.whorl.testkit.simulation.checks;

import io.whorl.testkit.simulation.Checker;

/**
 * Checks guarantee O1: no step of a write that has failed replaces a write that was called after its deadline. No fault
 * excuses that. What an event has seen is known in full only later, so the check runs at the end.
 */
public final class LateWriteCheck {

    /** A timeout is measured on its caller's clock, which may be slow by one part in this many. */
    private static final int DRIFT_DIVISOR = 1_000;

    private LateWriteCheck() {}

    public static void run(History history) {
        for (ReplicaHistory replica : history.replicas().values()) {
            for (KeyHistory key : replica.keys.values()) {
                for (WriteEvent event : key.events) {
                    if (event.request.endOrder != 0 && !event.request.acknowledged) {
                        check(history, key, event);
                    }
                }
            }
        }
    }

    private static void check(History history, KeyHistory key, WriteEvent event) {
        ClientRequest failed = event.request;
        long deadline = failed.startedAt + failed.timeout + failed.timeout / DRIFT_DIVISOR;
        event.seen.stream()
                .mapToObj(key.events::get)
                .filter(seen -> seen.request.startOrder > failed.endOrder && seen.request.startedAt > deadline)
                .findFirst()
                .ifPresent(later -> history.reportViolation(
                        Checker.LATE_WRITE, event + " replaces " + later + ", which was called after its deadline"));
    }
}
