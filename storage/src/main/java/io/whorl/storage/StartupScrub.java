package io.whorl.storage;

import io.whorl.storage.directory.DamageMarker;
import io.whorl.storage.files.FlippedBit;
import io.whorl.storage.files.TableFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a database, and deals with the damage that a node cannot repair by quarantining replicas. A {@link FlippedBit}
 * is corrected, and anything else is recorded in the {@link DamageMarker}.
 */
final class StartupScrub {
    private static final Logger LOG = LoggerFactory.getLogger(StartupScrub.class);

    /** Bounds the delay of a start. The {@link TableScrubber} verifies the other files. */
    private static final long MAX_VERIFIED_BYTES = 32 << 20;

    /** Bounds the attempts on a disk that does not keep a correction. */
    static final int MAX_CORRECTIONS = 64;

    private StartupScrub() {}

    /** Like {@link RocksHandles#open}. */
    static RocksHandles open(Path database, RocksOptions options, RocksMemory memory, boolean create)
            throws RocksDBException {
        for (int corrections = 0; corrections < MAX_CORRECTIONS; corrections++) {
            RocksHandles rocks;
            try {
                rocks = RocksHandles.open(database, options, memory, create);
            } catch (RocksDBException e) {
                if (TableDamage.tableOf(e, database)
                        .filter(name -> FlippedBit.correct(database.resolve(name), e))
                        .isEmpty()) {
                    throw e;
                }
                continue;
            }
            boolean isFinal = false;
            try {
                isFinal = !correctOrMark(rocks);
            } finally {
                if (!isFinal) {
                    rocks.close(); // A compaction may have met the damage already.
                }
            }
            if (isFinal) {
                return rocks;
            }
        }
        throw TableFile.corruption("more than " + MAX_CORRECTIONS + " blocks have flipped bits");
    }

    /** Returns true if a file was corrected. */
    private static boolean correctOrMark(RocksHandles rocks) {
        DamageMarker marker = new DamageMarker(rocks.database());
        for (LiveFileMetaData table : tablesToVerify(rocks, marker)) {
            Optional<TableDamage> damage = find(rocks, table);
            String name = rocks.pathOf(table).getFileName().toString();
            if (damage.isEmpty()
                    || (damage.get().isRemovable() && !marker.table().equals(Optional.of(name)))) {
                continue;
            }
            if (FlippedBit.correct(rocks.pathOf(table), damage.get().error())) {
                return true;
            }
            marker.write(name, damage.get().error().getMessage());
            return false;
        }
        marker.delete();
        return false;
    }

    private static List<LiveFileMetaData> tablesToVerify(RocksHandles rocks, DamageMarker marker) {
        List<LiveFileMetaData> all = new ArrayList<>(rocks.db().getLiveFilesMetaData());
        all.sort(Comparator.comparing(TableDamage::peersCanRestore).thenComparingLong(LiveFileMetaData::size));
        List<LiveFileMetaData> chosen = new ArrayList<>();
        marker.table().flatMap(rocks::table).ifPresent(chosen::add);
        long bytes = 0;
        for (LiveFileMetaData table : all) {
            bytes += table.size();
            if (bytes <= MAX_VERIFIED_BYTES) {
                chosen.add(table);
            }
        }
        return chosen;
    }

    private static Optional<TableDamage> find(RocksHandles rocks, LiveFileMetaData table) {
        try {
            return TableDamage.find(rocks, table);
        } catch (RocksDBException e) {
            LOG.debug("could not verify {}, which a compaction may have replaced", table.fileName(), e);
            return Optional.empty();
        }
    }
}
