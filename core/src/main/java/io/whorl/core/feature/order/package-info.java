/**
 * The order of updates: one node at a time coordinates the conditional writes of a replica, and puts and deletes remove
 * the results of concurrent ones. The entry class is {@link io.whorl.core.feature.order.UpdateOrder}.
 *
 * <p>Invariant: of two nodes that hear each other, at most one has admitted updates. See docs/internals/order.md.
 */
package io.whorl.core.feature.order;
