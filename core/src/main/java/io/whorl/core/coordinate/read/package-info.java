/**
 * The coordination of reads.
 *
 * <p>{@link io.whorl.core.coordinate.read.QuorumGet} reads one key and repairs the replicas that were behind.
 * It shares its attempts with scans ({@link io.whorl.core.coordinate.read.QuorumRead}).
 * {@link io.whorl.core.coordinate.read.KeyInspection} finds out what each node has of a key, without merging it.
 *
 * <p>Invariants: a response is filled with its replica's seen-set before it is merged; expired values are dropped only
 * after the merge; responses from before a change of the slots, or from before an actor retirement, are never merged
 * with later ones.
 */
package io.whorl.core.coordinate.read;
