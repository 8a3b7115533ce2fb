/**
 * The handles of linearizable registers, and the locks and transactions that are built on them. Entry classes:
 * {@link io.whorl.internal.register.RegistersHandle}, {@link io.whorl.internal.register.LocksHandle} and
 * {@link io.whorl.internal.register.TransactionRunner}.
 * {@link io.whorl.internal.register.RegisterOps} defines each operation once. {@code RegisterMap} is the view as a
 * map, and {@code LockQueue} orders the callers that wait for a lock.
 *
 * <p>The three share a package because they depend on each other: locks and transactions build their requests from the
 * steps of {@code RegisterOps}, and registers and transactions reject a change to the value of a lock.
 *
 * <p>Invariant: a change that is repeated after a timeout keeps its operation number, so it takes effect at most once.
 */
package io.whorl.internal.register;
