/**
 * What all coordinated requests have in common. The requests themselves are in {@code coordinate.read} and
 * {@code coordinate.write}.
 *
 * <p>A request is an object that lives from its first message to its outcome, and owns a tally, a deadline and what it
 * has sent. It runs in the {@link io.whorl.core.coordinate.ShardContext} of its partition, which is the entry class.
 * The shard's {@link io.whorl.core.coordinate.RequestTable} routes responses to the request, and its
 * {@link io.whorl.core.coordinate.PeerHealth} knows which nodes to ask first. A request is planned by the
 * {@link io.whorl.core.coordinate.KeySlots} of one epoch, and planned again when they change.
 *
 * <p>Invariants: a request completes once for its caller, by its deadline, with an accurate outcome, whatever it does
 * in the background afterwards; it stays on one lane; a response counts only for the plan that asked for it.
 */
package io.whorl.core.coordinate;
