/**
 * The stored indexes of a bucket, as its handle offers them.
 *
 * <p>Entry class: {@link io.whorl.internal.index.BucketIndexes}. A page of a query takes two steps
 * ({@link io.whorl.internal.index.IndexPageFetcher}): the replicas list candidates, and a quorum read of the keys decides
 * which of them match.
 *
 * <p>Invariant: a key is returned only if a value that was just read has the term under which the key is listed.
 */
package io.whorl.internal.index;
