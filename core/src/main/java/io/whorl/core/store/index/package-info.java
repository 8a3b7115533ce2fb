/**
 * The indexes that find some of a replica's records without a scan.
 *
 * <p>{@link io.whorl.core.store.index.ExpiryIndex} finds expiring values,
 * {@link io.whorl.core.store.index.OwnContextIndex} the records that have their own context, and
 * {@link io.whorl.core.store.index.SizeLedger} the oldest keys of a bounded bucket.
 * {@link io.whorl.core.store.index.FieldIndexes} finds the keys whose JSON values have a term in a range. Of {@code store}, imports
 * {@code layout}, {@code records} and {@code seen}.
 *
 * <p>Invariant: a stored index entry is added in the same batch as its record.
 */
package io.whorl.core.store.index;
