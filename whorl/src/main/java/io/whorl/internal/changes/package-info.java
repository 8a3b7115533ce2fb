/**
 * Delivers changes to an application's handler. Entry class: {@link io.whorl.internal.changes.ChangesHandle}. A subscription is
 * one {@code KeyEventStream}. The consumers of a group each run such a stream on their share of the partitions, which
 * {@code GroupProtocol} assigns.
 *
 * <p>Invariant: a handler runs only on the thread of its feed.
 */
package io.whorl.internal.changes;
