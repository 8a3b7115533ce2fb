/**
 * The values that describe where a key lives: its hash, the partitions and their preference lists, the members, the
 * buckets, and the slots of each partition.
 *
 * <p>Entry class: {@link io.whorl.core.ring.Ring}, which holds one preference list per partition.
 * {@link io.whorl.core.ring.KeyHash} maps a key to its partition. {@link io.whorl.core.ring.Layout} adds the moves in
 * progress to a ring. The package {@code ring.placement} computes rings, and {@code ring.state} combines these values into the
 * cluster state.
 *
 * <p>Invariants:
 * <ul>
 *   <li>The result of a function never depends on a clock, a random number or hash order, so it is the same on every
 *       JVM.
 *   <li>A preference list contains no node twice.
 *   <li>A bucket's number is the epoch that created the bucket, and is never reused.
 * </ul>
 */
package io.whorl.core.ring;
