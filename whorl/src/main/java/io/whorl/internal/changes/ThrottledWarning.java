package io.whorl.internal.changes;

import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/** A warning about the application's code, logged at most every ten seconds because it may recur for every key. */
final class ThrottledWarning {
    private static final long INTERVAL_NANOS = 10_000_000_000L;

    private final Logger log;
    private final String message;
    private final AtomicLong loggedAt = new AtomicLong(System.nanoTime() - INTERVAL_NANOS);

    ThrottledWarning(Logger log, String message) {
        this.log = log;
        this.message = message;
    }

    void log(Throwable cause) {
        long now = System.nanoTime();
        long last = loggedAt.get();
        if (now - last >= INTERVAL_NANOS && loggedAt.compareAndSet(last, now)) {
            log.warn(message, cause);
        }
    }
}
