package io.whorl.api;

import java.util.concurrent.CompletionStage;

/**
 * A lock that this process holds, until it is closed or lost. It is renewed by itself. Safe for use by many threads.
 *
 * <p>Whoever was paused for longer than the lease has lost it without knowing it yet. So let what it protects compare the {@link #token}: a resource
 * that refuses tokens below the highest that it has seen is safe from former holders.
 */
public interface Lock extends AutoCloseable {

    /** Grows with every acquisition of the same lock. */
    long token();

    /** Whether nobody else can have the lock now, as far as this process knows. */
    boolean isHeld();

    /** Completes, on the callback executor, when the lock is lost or its node or client is closed; never after the lock is closed. */
    CompletionStage<Void> lost();

    /** Gives the lock back, waiting for that up to the request timeout. If it could not be done, others get it when its lease is over. */
    @Override
    void close();
}
