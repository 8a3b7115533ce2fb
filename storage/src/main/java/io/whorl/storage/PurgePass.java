package io.whorl.storage;

import io.whorl.core.version.ByteWriter;
import io.whorl.storage.directory.SealedFile;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

/**
 * Divides one purge into slices of keys, and decides their order. A large database takes hours, so the order matters:
 *
 * <ul>
 *   <li>A pass begins where an interrupted one has ended, or a node that restarts often would never reach the last keys.
 *   <li>While space is short, every other turn goes to a slice with {@link RecentDeletes}.
 * </ul>
 */
final class PurgePass {
    private final Path progress;
    private final RecentDeletes deletes;
    private final List<PurgeSlice> slices = new ArrayList<>();
    private final Deque<PurgeSlice> remaining;
    private boolean wasOutOfTurn;

    /**
     * A range of keys.
     *
     * @param family an index into {@link RocksHandles#families}
     * @param from the first key, or null
     * @param to the first key of the next slice, or null
     */
    record PurgeSlice(int family, byte[] from, byte[] to) {
        boolean overlaps(int otherFamily, byte[] first, byte[] last) {
            return family == otherFamily
                    && (from == null || Arrays.compareUnsigned(from, last) <= 0)
                    && (to == null || Arrays.compareUnsigned(first, to) < 0);
        }

        boolean contains(RecentDeletes.DeletedKey key) {
            return overlaps(
                    RocksHandles.familyIndex(key.space()),
                    key.key().bytes(),
                    key.key().bytes());
        }
    }

    PurgePass(RocksHandles rocks, long sliceBytes, RecentDeletes deletes) throws RocksDBException {
        this.progress = rocks.database().resolve("PURGING");
        this.deletes = deletes;
        for (int family = 0; family < rocks.families().size(); family++) {
            addSlices(family, rocks.tables(family), sliceBytes);
        }
        SealedFile.read(progress).ifPresent(stored -> beginAt(stored.u8(), stored.bytes()));
        this.remaining = new ArrayDeque<>(slices);
    }

    private void addSlices(int family, List<LiveFileMetaData> tables, long sliceBytes) {
        byte[] from = null;
        long bytes = 0;
        for (LiveFileMetaData table : tables) {
            if (bytes >= sliceBytes) {
                slices.add(new PurgeSlice(family, from, table.smallestKey()));
                from = table.smallestKey();
                bytes = 0;
            }
            bytes += table.size();
        }
        slices.add(new PurgeSlice(family, from, null));
    }

    private void beginAt(int family, byte[] key) {
        Collections.rotate(slices, -(int) slices.stream()
                .takeWhile(slice -> !slice.overlaps(family, key, key))
                .count());
    }

    /** Returns the next slice, or empty at the end. The caller has compacted all earlier ones. */
    Optional<PurgeSlice> next(boolean isShortOfSpace) {
        PurgeSlice inTurn = remaining.peek();
        if (inTurn == null) {
            progress.toFile().delete();
            return Optional.empty();
        }
        SealedFile.write(
                progress,
                new ByteWriter().u8(inTurn.family()).bytes(inTurn.from() == null ? new byte[0] : inTurn.from()));
        Optional<PurgeSlice> urgent = deletes.oldest()
                .filter(key -> isShortOfSpace && !wasOutOfTurn)
                .flatMap(key ->
                        slices.stream().filter(slice -> slice.contains(key)).findAny());
        wasOutOfTurn = urgent.isPresent();
        PurgeSlice next = urgent.orElse(inTurn);
        remaining.remove(next);
        deletes.forget(next::contains);
        return Optional.of(next);
    }
}
