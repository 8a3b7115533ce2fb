package io.whorl.benchmarks.peers.ycsb;

import io.whorl.benchmarks.ycsb.KeyGroups;
import io.whorl.benchmarks.ycsb.RecordFields;
import io.whorl.benchmarks.ycsb.RecordStore;
import io.whorl.benchmarks.ycsb.YcsbTurn;
import io.whorl.benchmarks.ycsb.YcsbWorkload;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.HdrHistogram.Recorder;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;

/**
 * The YCSB binding for every {@link RecordStore}. It records the latencies and the failures of one turn. All threads share
 * one instance and one client, as the threads of an application would.
 */
final class YcsbBinding extends DB {
    private static final int MAX_PRINTED_FAILURES = 10;

    /** The range is fixed. If several threads resize a histogram, it can encode too small a range, and decoding then fails. */
    private static final long MAX_LATENCY_MICROS = TimeUnit.DAYS.toMicros(1);

    private final RecordStore store;
    private final Recorder readMicros = new Recorder(MAX_LATENCY_MICROS, 2);
    private final Recorder writeMicros = new Recorder(MAX_LATENCY_MICROS, 2);
    private final AtomicLong failures = new AtomicLong();

    YcsbBinding(RecordStore store) {
        this.store = store;
    }

    /** Returns the measurements, after all threads have finished. */
    YcsbTurn turn(long operations, double seconds) {
        return new YcsbTurn(
                operations,
                failures.get(),
                seconds,
                readMicros.getIntervalHistogram(),
                writeMicros.getIntervalHistogram());
    }

    @Override
    public Status read(String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
        return attempt(readMicros, () -> {
            byte[] record = store.get(key);
            if (record == null) {
                return Status.NOT_FOUND;
            }
            result.putAll(select(record, fields));
            return Status.OK;
        });
    }

    @Override
    public Status scan(
            String table, String from, int count, Set<String> fields, Vector<HashMap<String, ByteIterator>> result) {
        return attempt(readMicros, () -> {
            List<Map.Entry<String, byte[]>> records = KeyGroups.scan(store, from, count);
            records.forEach(record -> result.add(select(record.getValue(), fields)));
            // YCSB starts every scan at a key that it has inserted.
            return !records.isEmpty() && records.get(0).getKey().equals(from) ? Status.OK : Status.NOT_FOUND;
        });
    }

    /** Replaces the record, which is correct only if YCSB supplies all fields. Every {@link YcsbWorkload} does. */
    @Override
    public Status update(String table, String key, Map<String, ByteIterator> values) {
        return insert(table, key, values);
    }

    @Override
    public Status insert(String table, String key, Map<String, ByteIterator> values) {
        return attempt(writeMicros, () -> {
            Map<String, byte[]> fields = new HashMap<>();
            values.forEach((name, content) -> fields.put(name, content.toArray()));
            store.put(key, RecordFields.encode(fields));
            return Status.OK;
        });
    }

    @Override
    public Status delete(String table, String key) {
        return attempt(writeMicros, () -> {
            store.delete(key);
            return Status.OK;
        });
    }

    /** Returns the requested fields of a record, or all fields if {@code names} is null. */
    private static HashMap<String, ByteIterator> select(byte[] record, Set<String> names) {
        HashMap<String, ByteIterator> selected = new HashMap<>();
        RecordFields.decode(record).forEach((name, content) -> {
            if (names == null || names.contains(name)) {
                selected.put(name, new ByteArrayByteIterator(content));
            }
        });
        return selected;
    }

    /** Runs an operation, and counts it as failed if it throws an exception or does not find its record. */
    private Status attempt(Recorder latencies, Supplier<Status> operation) {
        long startNanos = System.nanoTime();
        Status status;
        try {
            status = operation.get();
        } catch (RuntimeException e) {
            status = new Status(Status.ERROR.getName(), e.toString());
        }
        latencies.recordValue((System.nanoTime() - startNanos) / 1_000);
        if (!status.isOk() && failures.incrementAndGet() <= MAX_PRINTED_FAILURES) {
            System.err.println("an operation failed: " + status);
        }
        return status;
    }
}
