/**
 * The handles of buckets, counters, sets and batches, blocking and asynchronous. Entry class:
 * {@link io.whorl.internal.handle.BucketHandle}. {@code BucketOps}, {@code CounterOps} and {@code BatchOps} define each
 * operation once, and a handle only chooses how to wait for it.
 *
 * <p>Invariant: keys and values are checked and encoded on the calling thread before anything is sent, and the
 * application's arrays are not used afterwards.
 */
package io.whorl.internal.handle;
