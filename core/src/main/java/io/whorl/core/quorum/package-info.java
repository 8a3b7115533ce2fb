/**
 * Quorum counting: tallies that determine when a request has enough responses, or when it never will.
 *
 * <p>The entry classes are {@link io.whorl.core.quorum.SlotTally} for writes, which counts slots on different nodes,
 * and {@link io.whorl.core.quorum.ReadTally} for reads, which prefers replica nodes to fallback nodes.
 * {@link io.whorl.core.quorum.ZoneRequirement} handles writes that require several zones.
 */
package io.whorl.core.quorum;
