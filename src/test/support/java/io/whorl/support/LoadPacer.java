package io.whorl.support;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Slows down the threads of a test's load while the test waits for something else, such as the detection of a failure.
 * Without it, they would use all cores for as long as that takes. Thread-safe.
 */
public final class LoadPacer {
    private final long pauseNanos;
    private final AtomicLong fastRequests = new AtomicLong();

    /** @param pause the time between two requests of a thread, unless it has been told to hurry */
    public LoadPacer(Duration pause) {
        this.pauseNanos = pause.toNanos();
    }

    /** Lets the threads send this number of requests, in total, without a pause. */
    public void hurry(long requests) {
        fastRequests.set(requests);
    }

    /** Called by a thread after each of its requests. */
    public void afterRequest() {
        if (fastRequests.decrementAndGet() < 0) {
            LockSupport.parkNanos(pauseNanos);
        }
    }
}
