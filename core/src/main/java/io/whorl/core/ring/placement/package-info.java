/**
 * The placement solver, which computes the preference lists for a set of members: balanced by weight, spread over
 * zones, and close to the previous ring so that little data moves.
 *
 * <p>Entry class: {@link io.whorl.core.ring.placement.Placement}. {@code ZoneQuotas} and {@code FairShares} compute how
 * many slots each zone and each node should own, {@code SlotAssignment} assigns them as a minimum-cost flow, {@code PrimaryRanks} nests the assignments
 * for successive values of N, and {@code FallbackRanks} completes the lists by rendezvous hashing.
 *
 * <p>Invariants:
 * <ul>
 *   <li>Placement is a pure function. The result is the same on every JVM, and does not depend on the order of the
 *       members.
 *   <li>A preference list contains only members, and none of them twice.
 * </ul>
 */
package io.whorl.core.ring.placement;
