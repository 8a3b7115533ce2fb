/**
 * Change streams in the host. {@link io.whorl.internal.changes.ChangeFeed} runs core's follower on a thread of its own,
 * on a node or in a client. {@link io.whorl.internal.changes.ChangesHandle} implements the public interface on top.
 * A feed has one of three listeners: {@code KeyEventStream} for a subscription, {@code LiveView} for a view, and
 * {@code CacheInvalidator} for the near caches of a bucket.
 *
 * <p>Invariant: the application's code runs only on its callers' threads, on the feed's thread, or on the thread of a
 * view's subscription. No lane and no other feed ever waits for those.
 */
package io.whorl.internal.changes;
