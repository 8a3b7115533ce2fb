package io.whorl.api;

import java.time.Duration;

/**
 * Thrown when a node or client has more requests in flight than can complete soon, when a request was still queued at
 * its deadline, or when a key has too many siblings. The request was not applied. Wait for {@link #retryAfter}, and then
 * continue with fewer requests in flight.
 */
public final class OverloadedException extends WhorlException {
    private static final long serialVersionUID = 1L;

    private final Duration retryAfter;

    public OverloadedException(Duration retryAfter, String message) {
        this(retryAfter, message, true);
    }

    /**
     * Creates an exception that may omit its stack trace. The future of a single request fails without one, because filling
     * in thousands of them per second would take time from the requests that are accepted.
     */
    public OverloadedException(Duration retryAfter, String message, boolean writableStackTrace) {
        super(Outcome.NOT_APPLIED, message, null, writableStackTrace);
        this.retryAfter = retryAfter;
    }

    /**
     * Returns how long to wait before retrying, between a millisecond and ten seconds. It is the estimated time for
     * about half of the requests in flight to complete.
     */
    public Duration retryAfter() {
        return retryAfter;
    }
}
