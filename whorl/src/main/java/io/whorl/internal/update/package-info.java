/**
 * The calls that read a key and then write it. Entry class: {@link io.whorl.internal.update.UpdateLoop}. A
 * {@code KeyUpdate} decides what to send next, and the loop sends it, blocking or asynchronously. The updates of buckets
 * extend {@code ReadModifyWrite}; that of registers is in their package.
 *
 * <p>Invariant: however an update ends, it gives up its turn before its caller learns the outcome.
 */
package io.whorl.internal.update;
