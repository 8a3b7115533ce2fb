package io.whorl.core.spi;

/**
 * Time that a test has skipped. It counts toward the expiry of values and the leases of locks, but not toward timeouts
 * or failure detection. All nodes and clients of a cluster share one instance, so implementations must be thread-safe.
 */
public interface SkippedTime {

    /** No time is ever skipped. */
    SkippedTime NONE = new SkippedTime() {
        @Override
        public long totalMillis() {
            return 0;
        }

        @Override
        public long nanosSince(long nanoTime) {
            return 0;
        }
    };

    /** Returns all the time that has been skipped, in milliseconds. */
    long totalMillis();

    /** Returns the time that has been skipped since an instant of the monotonic clock, in nanoseconds. */
    long nanosSince(long nanoTime);
}
