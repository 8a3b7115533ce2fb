package io.whorl.core.store.records;

/**
 * The records that one page of a scan reads from a replica.
 *
 * @param from the lowest key, inclusive
 * @param to the upper bound, exclusive; null for no bound
 * @param descending whether the page starts at the upper bound
 * @param maxRecords the maximum number of records
 * @param maxBytes the page ends with the record that brings the bytes read to this number
 */
public record RecordRange(
        byte[] from, byte[] to, boolean descending, int maxRecords, int maxBytes, RecordDetail detail) {

    /** How much of each record is needed. */
    public enum RecordDetail {
        /** The whole record. */
        VALUES,
        /** The record without its values. */
        DOTS,
        /** What {@link StoredRecords#presence} returns. */
        PRESENCE
    }
}
