package io.whorl.core.replica;

import io.whorl.core.message.ReplicaMessage.KeyedRecord;
import io.whorl.core.store.records.RecordPage;
import io.whorl.core.version.DotSet;
import java.util.List;

/** Reads the pages of a stream from one replica for another, as anti-entropy does. */
public final class StreamPages {
    private StreamPages() {}

    /** Returns all of the source's records as one range. */
    public static StreamedRange whole(Replica source, Replica receiver) {
        return next(source, receiver, null, Integer.MAX_VALUE);
    }

    /** Returns the range that begins after the given key. The source claims that it owes no write to any replica. */
    public static StreamedRange next(Replica source, Replica receiver, byte[] after, int maxBytes) {
        return next(source, receiver, after, maxBytes, source.seen());
    }

    public static StreamedRange next(Replica source, Replica receiver, byte[] after, int maxBytes, DotSet replicated) {
        RecordPage page = source.repair().page(after, maxBytes);
        List<KeyedRecord> entries = page.entries().stream()
                .map(entry -> new KeyedRecord(entry.key(), entry.record(), DotSet.empty()))
                .toList();
        List<byte[]> localKeys = receiver.repair().keys(after, page.upTo(), Integer.MAX_VALUE);
        return new StreamedRange(after, page.upTo(), entries, localKeys, source.seen(), replicated, false);
    }
}
