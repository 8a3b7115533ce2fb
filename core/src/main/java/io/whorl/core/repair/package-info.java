/**
 * Anti-entropy: two replicas of a partition compare their seen-sets, and each pulls exactly the records that it lacks.
 * If those are many, they are streamed in key order. If the peer has pruned the missing dots from its log, the whole
 * replica is streamed.
 *
 * <p>Two nodes exchange the changes of their seen-sets in one summary for all shared replicas. See docs/internals/replication.md,
 * "Anti-entropy".
 *
 * <p>Entry class: {@link io.whorl.core.repair.AntiEntropy}. Invariant: no message is sent once both nodes have equal
 * seen-sets and have confirmed that to each other.
 */
package io.whorl.core.repair;
