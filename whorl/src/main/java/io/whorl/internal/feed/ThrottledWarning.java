package io.whorl.internal.feed;

import io.whorl.internal.platform.Platform;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/** A warning about the application's code, logged at most every ten seconds because it may recur for every key. */
public final class ThrottledWarning {
    private static final long INTERVAL_NANOS = 10_000_000_000L;

    private final Platform platform;
    private final Logger log;
    private final String message;
    private final AtomicLong loggedAt;

    public ThrottledWarning(Platform platform, Logger log, String message) {
        this.platform = platform;
        this.log = log;
        this.message = message;
        this.loggedAt = new AtomicLong(platform.nanoTime() - INTERVAL_NANOS);
    }

    public void log(Throwable cause) {
        long now = platform.nanoTime();
        long last = loggedAt.get();
        if (now - last >= INTERVAL_NANOS && loggedAt.compareAndSet(last, now)) {
            log.warn(message, cause);
        }
    }
}
