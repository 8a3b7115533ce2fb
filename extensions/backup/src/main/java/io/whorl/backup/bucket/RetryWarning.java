package io.whorl.backup.bucket;

import java.time.Duration;
import java.util.function.Consumer;

/** Explains why a transfer stands still. Many requests are retried at once, so it speaks for all of them. */
final class RetryWarning {
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final Consumer<String> log;
    private boolean hasWarned;
    private long lastWarningNanos;

    RetryWarning(Consumer<String> log) {
        this.log = log;
    }

    /** Logs the warning, unless it was logged a short time ago. */
    synchronized void onMissingQuorum(long nowNanos) {
        if (!hasWarned || nowNanos - lastWarningNanos >= INTERVAL.toNanos()) {
            hasWarned = true;
            lastWarningNanos = nowNanos;
            log.accept("Too few nodes can be reached for a quorum. Requests are retried for up to two minutes;"
                    + " bring the missing nodes back online");
        }
    }
}
