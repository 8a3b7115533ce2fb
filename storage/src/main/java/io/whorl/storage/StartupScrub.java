package io.whorl.storage;

import io.whorl.storage.directory.DamageMarker;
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
 * Opens a database, and records in the {@link DamageMarker} any damage that a {@link DatabaseRepair} cannot remove.
 */
final class StartupScrub {
    private static final Logger LOG = LoggerFactory.getLogger(StartupScrub.class);

    /** Bounds the delay of a start. The {@link TableScrubber} verifies the other files. */
    private static final long MAX_VERIFIED_BYTES = 32 << 20;

    private StartupScrub() {}

    /** Like {@link RocksHandles#open}. */
    static RocksHandles open(Path database, RocksOptions options, RocksMemory memory, boolean create)
            throws RocksDBException {
        RocksHandles rocks = RocksHandles.open(database, options, memory, create);
        try {
            updateMarker(rocks);
            if (rocks.isCompacting() == DamageMarker.isAnyIn(database)) {
                rocks.reopen(true);
            }
            return rocks;
        } catch (RuntimeException | Error e) {
            rocks.close();
            throw e;
        }
    }

    private static void updateMarker(RocksHandles rocks) {
        DamageMarker marker = new DamageMarker(rocks.database());
        for (LiveFileMetaData table : tablesToVerify(rocks, marker)) {
            Optional<RocksDBException> damage = find(rocks, table);
            if (damage.isPresent()) {
                marker.write(
                        rocks.pathOf(table).getFileName().toString(),
                        damage.get().getMessage());
                return;
            }
        }
        marker.delete();
    }

    private static List<LiveFileMetaData> tablesToVerify(RocksHandles rocks, DamageMarker marker) {
        List<LiveFileMetaData> all = new ArrayList<>(rocks.db().getLiveFilesMetaData());
        all.removeIf(TableDamage::peersCanRestore);
        all.sort(Comparator.comparingLong(LiveFileMetaData::size));
        List<LiveFileMetaData> chosen = new ArrayList<>();
        long bytes = 0;
        for (LiveFileMetaData table : all) {
            bytes += table.size();
            if (bytes <= MAX_VERIFIED_BYTES) {
                chosen.add(table);
            }
        }
        marker.table().flatMap(rocks::table).ifPresent(chosen::add);
        return chosen;
    }

    private static Optional<RocksDBException> find(RocksHandles rocks, LiveFileMetaData table) {
        try {
            return TableDamage.find(rocks, table);
        } catch (RocksDBException e) {
            LOG.debug("could not verify {}, which a compaction may have replaced", table.fileName(), e);
            return Optional.empty();
        }
    }
}
