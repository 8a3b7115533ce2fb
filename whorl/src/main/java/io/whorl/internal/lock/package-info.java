/**
 * The locks of applications and of scheduled jobs, each of which is a lease in one register. Entry class:
 * {@link io.whorl.internal.lock.LocksHandle}. {@code LockClaim} takes a lease, {@code LockRelease} gives it back, and
 * {@code LockQueue} orders the callers that wait for it.
 *
 * <p>Invariant: a call that fails to acquire a lock withdraws every write that may have been applied.
 */
package io.whorl.internal.lock;
