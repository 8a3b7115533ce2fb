package io.whorl.internal.register;

import java.util.Optional;

/**
 * One acquisition of a lock, as its claim and its release see it. Called on the timer lane too. Only a value of this type may
 * replace a lock through a handle.
 *
 * @param <V> the value of the lock's register
 */
public interface LeaseOwner<V> {
    /** Returns the time after which the lock is free even without a release. */
    long leaseNanos();

    /** Returns true if a release has to remove or replace this value of the register. */
    boolean mustRelease(V stored);

    /** Returns the value that a release leaves in the register, if any. */
    default Optional<V> valueAfterRelease() {
        return Optional.empty();
    }
}
