/**
 * Cluster membership: the identity that belongs to a node's storage, bootstrap, joining, the newest cluster state, and
 * its changes by agreement.
 *
 * <p>Entry class: {@link io.whorl.core.membership.Membership}.
 *
 * <p>Invariants: an epoch has exactly one cluster state. A node casts one bootstrap vote in its life. A node sends a
 * state and acts on it only once the state is durable on that node. A change is reported as applied only when the state
 * that contains it is known.
 */
package io.whorl.core.membership;
