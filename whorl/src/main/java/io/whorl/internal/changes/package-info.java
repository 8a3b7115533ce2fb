/**
 * Change streams in the host. {@link io.whorl.internal.changes.ChangeFeed} runs core's follower on a thread of its own,
 * on a node or in a client. {@link io.whorl.internal.changes.ChangesHandle} implements the public interface on top.
 *
 * <p>Invariant: the application's code runs only on the feed's thread, for which no lane and no other feed ever waits.
 */
package io.whorl.internal.changes;
