package io.whorl.storage;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.spi.WriteBatch.DeleteRange;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.Range;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Estimates how many bytes of the files have been deleted by range deletes, which is how a node drops the replicas that
 * it has given away and those of a dropped bucket. Thread-safe.
 */
final class DroppedRanges {
    private final RocksHandles rocks;
    private final AtomicLong bytes = new AtomicLong();
    private final RecentDeletes places = new RecentDeletes();
    private final ObsoleteBytes entries;

    DroppedRanges(RocksHandles rocks) {
        this.rocks = rocks;
        this.entries = new ObsoleteBytes(rocks);
    }

    /**
     * Counts the ranges that an applied batch has deleted. They are measured at once, because a stream may fill them
     * again. The dot log is left out: it is small, and is pruned by range all the time.
     */
    void onApplied(List<BatchOperation> changes) {
        for (int i = 0; i < changes.size(); i++) {
            if (changes.get(i) instanceof DeleteRange range && range.space() != Space.DOTS) {
                long size = fileBytes(range);
                if (size > 0) {
                    bytes.addAndGet(size);
                    places.add(range.space(), range.from());
                }
            }
        }
    }

    private long fileBytes(DeleteRange range) {
        if (Arrays.compareUnsigned(range.from(), range.to()) >= 0) {
            return 0;
        }
        try (Slice from = new Slice(range.from());
                Slice to = new Slice(range.to())) {
            List<Range> ranges = List.of(new Range(from, to));
            return rocks.db()
                    .getApproximateSizes(rocks.family(range.space()), ranges, SizeApproximationFlag.INCLUDE_FILES)[0];
        }
    }

    /** Returns where the ranges begin. */
    RecentDeletes places() {
        return places;
    }

    /** Returns the corresponding estimate for single entries. */
    ObsoleteBytes entries() {
        return entries;
    }

    void reset() {
        bytes.set(0);
    }

    /** Returns the bytes dropped since the database was opened. */
    long bytes() {
        return bytes.get();
    }
}
