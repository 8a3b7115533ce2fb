package io.whorl.core.store.seen;

import io.whorl.core.message.ReplicaMessage.KeyedRecord;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Collects the records for one response to a pull from the entries of the dot log. When the response is full, further
 * dots of its keys are still added, so that a key that was written many times is sent once.
 */
final class MissingCollector {
    /** The collector is done after this many consecutive entries whose records did not fit. */
    private static final int MAX_OMITTED_IN_A_ROW = 64;

    private final int maxBytes;
    private final Function<byte[], Record> records;
    private final Map<ByteKey, Missing> byKey = new LinkedHashMap<>();
    private long bytes;
    private boolean omitted;
    private int omittedInARow;

    private record Missing(Record record, List<Dot> dots) {}

    MissingCollector(int maxBytes, Function<byte[], Record> records) {
        this.maxBytes = maxBytes;
        this.records = records;
    }

    void add(Dot dot, byte[] key) {
        ByteKey entry = new ByteKey(key);
        Missing missing = byKey.get(entry);
        if (missing == null && bytes < maxBytes) {
            missing = new Missing(records.apply(key), new ArrayList<>(1));
            byKey.put(entry, missing);
            bytes += key.length + DotLog.bytes(missing.record);
        }
        if (missing == null) {
            omitted = true;
            omittedInARow++;
        } else {
            missing.dots.add(dot);
            omittedInARow = 0;
        }
    }

    /** Returns true if further entries are not worth reading. */
    boolean isDone() {
        return omittedInARow >= MAX_OMITTED_IN_A_ROW;
    }

    /** Returns true if the record of any added dot did not fit. */
    boolean hasOmitted() {
        return omitted;
    }

    List<KeyedRecord> entries() {
        List<KeyedRecord> entries = new ArrayList<>(byKey.size());
        byKey.forEach((key, missing) -> {
            List<Dot> dots = missing.dots;
            entries.add(new KeyedRecord(
                    key.bytes(), missing.record, dots.size() == 1 ? DotSet.of(dots.get(0)) : DotSet.of(dots)));
        });
        return entries;
    }
}
