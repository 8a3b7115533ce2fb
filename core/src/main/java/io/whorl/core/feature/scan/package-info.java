/**
 * Scans and counts of a key range in one partition.
 *
 * <p>Entry classes: {@link io.whorl.core.feature.scan.QuorumScan} on the coordinator, and
 * {@link io.whorl.core.feature.scan.ReplicaScan} on a replica node.
 *
 * <p>Invariant: a page ends at the earliest key at which one of its responses ends.
 */
package io.whorl.core.feature.scan;
