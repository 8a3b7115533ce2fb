package io.whorl.storage.damage;

import io.whorl.storage.files.RocksNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Examines the table files of a database before it is opened. */
public final class StartupScrub {
    private static final Logger LOG = LoggerFactory.getLogger(StartupScrub.class);

    /** Bounds the delay of a start. The {@link TableScrubber} verifies the other files. */
    private static final long MAX_VERIFIED_BYTES = 32 << 20;

    private StartupScrub() {}

    /** Records in the {@link DamageMarker} any damage that a {@link DatabaseRepair} cannot remove. */
    public static void run(RepairableDatabase rocks, List<LiveFileMetaData> tables) {
        DamageMarker marker = new DamageMarker(rocks.database());
        boolean keepsMarker = false;
        for (LiveFileMetaData table : tablesToVerify(tables, marker)) {
            try {
                Optional<RocksDBException> damage = TableDamage.find(rocks, table);
                if (damage.isPresent()) {
                    marker.write(RocksNames.nameOf(table), damage.get().getMessage());
                    return;
                }
            } catch (RocksDBException e) {
                LOG.debug("could not verify {}; the error does not show damage", table.fileName(), e);
                keepsMarker |= marker.names(RocksNames.nameOf(table));
            }
        }
        if (!keepsMarker) {
            marker.delete();
        }
    }

    /**
     * Returns the names of the files that have kept a database from opening in the {@link OpenMode#NORMAL} mode. Throws if there
     * is none, because no repair would then bring the database back to that mode.
     */
    public static List<String> unopenableTables(RepairableDatabase rocks, List<LiveFileMetaData> tables)
            throws RocksDBException {
        List<String> names = tables.stream()
                .filter(table -> TableDamage.failsToOpen(rocks.pathOf(table)))
                .map(RocksNames::nameOf)
                .toList();
        if (names.isEmpty()) {
            throw TableFile.corruption("the database does not open, although each of its table files does");
        }
        return names;
    }

    private static List<LiveFileMetaData> tablesToVerify(List<LiveFileMetaData> tables, DamageMarker marker) {
        List<LiveFileMetaData> all = new ArrayList<>(tables);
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
        tables.stream().filter(table -> marker.names(RocksNames.nameOf(table))).forEach(chosen::add);
        return chosen;
    }
}
