/**
 * Linearizable registers. The entry class is {@link io.whorl.core.feature.register.replica.RegisterService}.
 *
 * <p>The protocol is CASPaxos (Rystsov, CASPaxos: Replicated State Machines without logs, 2018), with one promise for a
 * whole partition instead of one for each key. A node with a complete replica that receives an operation begins a
 * {@linkplain io.whorl.core.message.consensus.Term term}, which is the ballot of Paxos. It acts as the partition's
 * {@link io.whorl.core.feature.register.replica.TermWriter} until another node begins a higher term. Concurrent writers are safe, but
 * slow each other down. There is no log, no election and no leader lease.
 *
 * <p>A removed register leaves a record without a value, a tombstone, which the writer purges in a later term
 * ({@link io.whorl.core.feature.register.replica.WriterBacklog}).
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Whatever a replica reports is on its disk.
 *   <li>A term is begun at most once.
 *   <li>A record counts toward a majority only if the replica received it from the writer of the record's term.
 *   <li>A majority is a majority of slots, and a slot counts only when all of its owners have responded.
 *   <li>Versions grow within a partition, so the condition of an operation holds at most once.
 *   <li>A reported age is never too high.
 * </ul>
 */
package io.whorl.core.feature.register;
