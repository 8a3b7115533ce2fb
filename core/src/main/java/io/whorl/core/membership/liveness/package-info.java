/**
 * Failure detection: SWIM with the Lifeguard extensions, as a state machine that does no I/O.
 *
 * <p>Entry classes: {@link io.whorl.core.membership.liveness.FailureDetector}, which decides whether a member is alive, and
 * {@link io.whorl.core.membership.liveness.PeerMonitor}, which judges how well a living peer serves requests.
 *
 * <p>In Whorl an <em>incarnation</em> is one run of a node's process, from start to exit. What the SWIM paper calls the
 * incarnation number is called the <em>refutation counter</em> here. It starts at 0 in each incarnation, and a member
 * raises it to refute a suspicion.
 *
 * <p>In the code, the incarnation is {@code processIncarnation} and the counter is {@code refutationCounter}. Only the
 * messages keep SWIM's name for the counter, {@code incarnation}.
 *
 * <p>Invariants:
 * <ul>
 *   <li>Only a member itself raises its refutation counter.
 *   <li>A node's view of a member applies to one incarnation, which is the connected one if there is a connection.
 *   <li>An isolated node declares no member dead.
 *   <li>If an update declares a member dead from which this node has heard recently, this node probes the member before
 *       it believes the update.
 * </ul>
 *
 * <p>Sources: A. Das, I. Gupta, A. Motivala, SWIM, DSN 2002; A. Dadgar, J. Phillips, J. Currey, Lifeguard, 2017.
 */
package io.whorl.core.membership.liveness;
