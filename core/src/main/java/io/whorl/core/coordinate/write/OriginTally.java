package io.whorl.core.coordinate.write;

import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.coordinate.write.WritePayload.RecordPayload;

/** Serves a node that has forwarded a write, and counts the acknowledgements of the replica nodes itself. */
public interface OriginTally {
    /** Replicates what the put has stored, and has every copy acknowledged to the origin too. */
    void replicate(ReplicaPut put, RecordPayload payload, WriteResult result);

    /** Called when a replica has reported a record to the coordinator. */
    void onReport();

    /** Returns true if the origin may have completed the write although a replica has reported a record. */
    boolean mayHaveCompleted();
}
