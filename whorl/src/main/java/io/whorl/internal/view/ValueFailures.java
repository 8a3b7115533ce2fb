package io.whorl.internal.view;

import io.whorl.internal.platform.Platform;

/** Decides whether what the application's code has thrown for one value concerns only that value. */
final class ValueFailures {
    private ValueFailures() {}

    /**
     * Rethrows an {@link OutOfMemoryError} if less than a quarter of the heap is free. Then any value could fail, and a view
     * that left those out would pass a part of its bucket for the whole. Every other throwable is the value's own, including
     * an overflowing stack, a missing class, and a request for an absurdly large array.
     */
    static void rethrowIfHeapIsFull(Platform platform, Throwable thrown) {
        if (thrown instanceof OutOfMemoryError error && platform.usedHeapBytes() > platform.maxHeapBytes() / 4 * 3) {
            throw error;
        }
    }
}
