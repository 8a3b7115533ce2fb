package io.whorl.core.replica;

import io.whorl.core.version.Record;

/**
 * What a quorum of replicas held of a key just before an add or a touch.
 *
 * @param record their records, filled and joined; null if no quorum answered
 * @param readAt when the read began, in wall milliseconds. Expiry is judged at this time, because the record may lack later writes
 * @param isClockKnown whether that time is the cluster's. After a start it can be the time of this node alone, which may be wrong
 */
public record QuorumRecord(Record record, long readAt, boolean isClockKnown) {

    /** Returns true if a quorum answered. */
    public boolean isConfirmed() {
        return record != null;
    }
}
