package io.whorl.internal.view;

/**
 * What a subscriber of a view has yet to learn about one key. Null stands for an absent value.
 *
 * @param before the value that the subscriber last received
 * @param expired whether the key has expired since. The subscriber learns that even if the key has a value again
 * @param after the present value
 * @param sequence the position in the subscriber's queue
 */
record PendingDifference<K, V>(Object identity, K key, V before, boolean expired, V after, long sequence) {
    /** Returns the sum of this difference and the next one of the same key. */
    PendingDifference<K, V> followedBy(PendingDifference<K, V> later) {
        return new PendingDifference<>(
                identity, key, before, before != null && (expired || later.expired), later.after, sequence);
    }

    PendingDifference<K, V> at(long position) {
        return new PendingDifference<>(identity, key, before, expired, after, position);
    }

    /** Returns what is left once the subscriber has received the expiry. */
    PendingDifference<K, V> afterExpiry() {
        return new PendingDifference<>(identity, key, null, false, after, sequence);
    }

    /** Returns true if the key came and went unnoticed. */
    boolean isEmpty() {
        return before == null && after == null;
    }
}
