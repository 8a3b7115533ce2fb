/**
 * The handles of linearizable registers, and the locks that are built on them. Entry classes:
 * {@link io.whorl.internal.register.RegistersHandle} and {@link io.whorl.internal.register.LocksHandle}.
 * {@link io.whorl.internal.register.RegisterOps} defines each operation once. {@code RegisterMap} is the view as a
 * map, and {@code LockQueue} orders the callers that wait for a lock.
 *
 * <p>Invariant: a change that is repeated after a timeout keeps its operation number, so it takes effect at most once.
 */
package io.whorl.internal.register;
