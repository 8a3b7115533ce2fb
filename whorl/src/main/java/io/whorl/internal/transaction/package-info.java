/**
 * The caller's side of {@code transact}: runs the body, buffers its writes, and runs it again after a conflict. Entry class:
 * {@link io.whorl.internal.transaction.TransactionRunner}. The commit itself is in {@code io.whorl.core.feature.transaction}.
 *
 * <p>Invariant: a commit with an unknown outcome is never repeated, so at most one run of the body takes effect.
 */
package io.whorl.internal.transaction;
