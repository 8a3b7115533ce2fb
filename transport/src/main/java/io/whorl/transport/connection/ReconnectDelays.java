package io.whorl.transport.connection;

import io.whorl.core.congestion.Backoff;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Exponential backoff with jitter, for the attempts to connect to one address. Not thread-safe. */
public final class ReconnectDelays {
    private final Backoff backoff;
    private long nextNanos;

    public ReconnectDelays(Duration min, Duration max) {
        this.backoff = new Backoff(min.toNanos(), max.toNanos());
        reset();
    }

    /** Restarts from the minimum delay. */
    public void reset() {
        nextNanos = backoff.minNanos();
    }

    /**
     * Returns the next delay. It is randomly shortened by up to half, so that nodes that disconnected at the same time
     * do not reconnect in lockstep.
     */
    public Duration next() {
        long pause = nextNanos;
        nextNanos = backoff.nextDelay(nextNanos);
        return Duration.ofNanos(pause - ThreadLocalRandom.current().nextLong(pause / 2 + 1));
    }
}
