/**
 * Transactions on registers. The entry class is {@link io.whorl.core.feature.transaction.TransactionCoordinator}.
 *
 * <p>The protocol is an optimistic two-phase commit (Kung and Robinson, On Optimistic Methods for Concurrency Control,
 * 1981) in which every step is a get or a compare-and-set of one register. The coordinator replaces each register to be
 * written with an {@link io.whorl.core.feature.transaction.Intent}, and one change of the
 * {@link io.whorl.core.feature.transaction.TransactionRecord} decides them all. Any node can finish or abort the work of a
 * coordinator that has died.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A record leaves the status pending once, and only its coordinator commits it.
 *   <li>A record is stored before its first intent, and a committed record outlives its intents.
 *   <li>An intent is replaced only after its record is decided or gone, and only on condition of its version.
 *   <li>The reads of a transaction are validated while all its intents are stored.
 *   <li>A coordinator that has intents never waits for another transaction.
 *   <li>Timeouts only decide when a transaction is aborted. No clock affects safety.
 * </ul>
 */
package io.whorl.core.feature.transaction;
