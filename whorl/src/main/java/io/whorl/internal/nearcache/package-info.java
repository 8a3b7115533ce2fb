/**
 * Near caches. A handle uses its cache through {@link io.whorl.internal.nearcache.CachedAccess}, and
 * {@link io.whorl.internal.nearcache.NearCaches} has the caches of a node or client. One {@code CacheInvalidator} follows
 * the changes of a bucket for all its caches.
 *
 * <p>Invariant: a cache keeps only reads that its follower will invalidate.
 */
package io.whorl.internal.nearcache;
