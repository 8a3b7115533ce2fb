/**
 * Reads a replica's records, by key and by key range.
 *
 * <p>Entry class: {@link io.whorl.core.store.records.StoredRecords}. Of {@code store}, imports {@code layout}.
 *
 * <p>Invariant: bytes that cannot be read are never treated as an absent record.
 */
package io.whorl.core.store.records;
