/**
 * Opens, creates, defines and lists buckets, for nodes and clients alike. Entry class:
 * {@link io.whorl.internal.catalog.BucketCatalog}. {@link io.whorl.internal.catalog.ConsumerGroups} lists the groups
 * that consume them.
 *
 * <p>Invariant: a handle is returned only if the bucket was created for its kind of values and keys.
 */
package io.whorl.internal.catalog;
