/**
 * The locks of applications and of scheduled jobs, each of which is a lease in one register. Entry class:
 * {@link io.whorl.internal.lock.LocksHandle}. {@code LockClaim} takes a lease, {@code LockRelease} gives it back, and
 * {@code LockQueue} orders the callers that wait for it.
 *
 * <p>Released versions must read the same registers, so each kind of lease keeps its format. A job's register names the instant at
 * which it ends. A group of consumers keeps all its leases in one register, and times them with the {@code LockLease} and the
 * {@code LeaseObserver} of locks.
 *
 * <p>Invariant: a call that fails to acquire a lock withdraws every write that may have been applied.
 */
package io.whorl.internal.lock;
