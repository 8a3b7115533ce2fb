/**
 * Runs the calls that read a key and then write it, for buckets and for registers. Entry class:
 * {@link io.whorl.internal.update.UpdateLoop}. A {@code KeyUpdate} decides what to send next, and the loop sends it,
 * blocking or asynchronously.
 *
 * <p>Invariant: however an update ends, it gives up its turn before its caller learns the outcome.
 */
package io.whorl.internal.update;
