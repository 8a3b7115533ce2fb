/**
 * A node's copy of one partition of a bucket, and the steps that change it: the writes that it coordinates, and the
 * merging of records from other nodes.
 *
 * <p>Entry class: {@link io.whorl.core.replica.Replica}. {@link io.whorl.core.replica.ReplicaContext} is what a shard
 * offers to the packages that work with its replicas.
 *
 * <p>Invariants: a dot identifies one write forever; a dot enters the seen-set only together with the record that
 * carries its effect; a quarantined replica serves no request; all steps of one replica run on one lane.
 */
package io.whorl.core.replica;
