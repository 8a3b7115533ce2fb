/**
 * Follows the changes of a bucket in the host. Entry class: {@link io.whorl.internal.feed.ChangeFeed}, which runs core's
 * follower on a thread of its own, on a node or in a client. A feed has one of three listeners: {@code KeyEventStream} for a
 * subscription, {@code LiveView} for a view, and {@code CacheInvalidator} for the near caches of a bucket. The other classes
 * are what those listeners share.
 *
 * <p>Invariant: no lane and no other feed ever waits for the application's code.
 */
package io.whorl.internal.feed;
