/**
 * Keeps a node's replicas of each bounded bucket near the bucket's {@code maxBytes}. Start with {@link
 * io.whorl.core.feature.eviction.Evictor}, the part of a shard.
 *
 * <p>Each replica's size and oldest keys are in its {@code SizeLedger}. A {@code BucketShare} adds up the ledgers of one
 * lane, and a {@code BucketUsage} those of the node. When the node is over the bound, an {@code EvictionRound} selects
 * the oldest keys of all lanes. The delete itself is an {@code Eviction}, which is replicated like any write.
 *
 * <p>On a node in memory, a {@code MemoryReclaimer} also evicts, and cuts the dot logs, when memory is short.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A node evicts only from a complete replica, and only values that this replica has.
 *   <li>No write waits for an eviction, or is rejected because of the bound. If rounds fall behind, the lane that stores
 *       a write evicts as much again in the same task, so that the node stays below twice the bound.
 *   <li>A node keeps its bound without any other node. Two nodes may then evict the same value, which is harmless.
 * </ul>
 *
 * <p>See docs/internals/features.md, "Eviction".
 */
package io.whorl.core.feature.eviction;
