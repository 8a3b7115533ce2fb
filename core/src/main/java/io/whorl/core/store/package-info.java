/**
 * How a replica is stored in the storage engine. The package {@code replica} decides how a write or a merge changes
 * a record.
 *
 * <p>Entry class: {@link io.whorl.core.store.ReplicaStore}, which combines the parts in the subpackages: {@code layout}
 * (keys and values as bytes), {@code records} (reading records), {@code seen} (seen-set and dot log), {@code index}
 * (ways to find records without a scan), {@code field} (the terms of JSON values), {@code keyindex} (the keys of large
 * records) and {@code health} (quarantine and salvage). {@link io.whorl.core.store.StoredReplicas} finds and erases
 * replicas that are not open, and {@link io.whorl.core.store.StoredRegisters} stores registers.
 *
 * <p>Invariants: records and seen-set change in one batch; only {@link io.whorl.core.store.LockFreeReader} is used
 * outside the replica's lane; no subpackage imports this package.
 */
package io.whorl.core.store;
