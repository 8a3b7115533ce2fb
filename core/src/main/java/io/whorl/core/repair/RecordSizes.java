package io.whorl.core.repair;

import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.version.DotSetCodec;
import io.whorl.core.version.Sibling;
import java.util.List;

/** Estimates the size of records in repair messages. */
final class RecordSizes {
    private static final long OVERHEAD_BYTES = 32;

    private RecordSizes() {}

    static long of(List<ReplicaMessage.KeyedRecord> entries) {
        long bytes = 0;
        for (ReplicaMessage.KeyedRecord entry : entries) {
            bytes += of(entry);
        }
        return bytes;
    }

    static long of(ReplicaMessage.KeyedRecord entry) {
        long bytes = OVERHEAD_BYTES + entry.key().length;
        for (Sibling sibling : entry.record().siblings()) {
            bytes += OVERHEAD_BYTES + sibling.value().length;
        }
        return bytes;
    }

    static long ofCopies(List<TransferMessage.StreamResponse> copies) {
        return copies.stream().mapToLong(RecordSizes::ofCopy).sum();
    }

    static long ofCopy(TransferMessage.StreamResponse copy) {
        return OVERHEAD_BYTES + DotSetCodec.size(copy.seen()) + copy.history().bytes() + ofLog(copy.entries());
    }

    /** Counts a key once for each of its dots, because each is an entry of the log. */
    static long ofLog(List<ReplicaMessage.KeyedRecord> entries) {
        long bytes = 0;
        for (ReplicaMessage.KeyedRecord entry : entries) {
            bytes += of(entry) * Math.max(1, entry.dots().size());
        }
        return bytes;
    }
}
