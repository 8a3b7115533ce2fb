/**
 * How a replica is stored in the storage engine: the layout of its keys and values, its records, seen-set, dot log and
 * indexes, and the salvage of an unreadable replica. The package {@code replica} decides how a write or a merge changes
 * a record.
 *
 * <p>Entry class: {@link io.whorl.core.store.ReplicaStore}. {@link io.whorl.core.store.StoredReplicas} finds and erases
 * replicas that are not open, and {@link io.whorl.core.store.StoredRegisters} stores registers. Imports {@code commit},
 * {@code keyindex}, {@code spi}, {@code message}, {@code ring}, {@code version} and {@code bugs}.
 *
 * <p>Invariants: records and seen-set change in one batch; the seen-set is the checkpoint joined with the dot log;
 * bytes that cannot be read are never treated as an absent record; only {@link io.whorl.core.store.LockFreeReader} is
 * used outside the replica's lane.
 */
package io.whorl.core.store;
