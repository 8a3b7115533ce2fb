package io.whorl.core.node.shard;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.List;

/**
 * A snapshot of everything that a node stores for one replica, for tests, checkers and debugging.
 *
 * @param seen the seen-set
 * @param durable the part of the seen-set that is known to be on disk
 * @param logged the dots in the dot log
 * @param records all records in their stored, stripped form, in key order
 * @param quarantined true if the replica is quarantined: it found unreadable data, and serves no requests
 */
public record ReplicaSnapshot(
        ReplicaId replica,
        DotSet seen,
        DotSet durable,
        DotSet logged,
        List<SnapshotRecord> records,
        boolean quarantined) {

    /** A key and its stored record. */
    public record SnapshotRecord(byte[] key, Record record) {}
}
