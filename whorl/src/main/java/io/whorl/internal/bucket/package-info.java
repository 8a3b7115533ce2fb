/**
 * What all operations on a bucket of values, counters or sets share: the state of a handle, its causal contexts and its
 * encoded keys. Entry class: {@link io.whorl.internal.bucket.BucketView}.
 *
 * <p>Invariant: every write is submitted through the view, so that the handle's near cache learns of it.
 */
package io.whorl.internal.bucket;
