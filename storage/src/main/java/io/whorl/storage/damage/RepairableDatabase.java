package io.whorl.storage.damage;

import io.whorl.core.spi.Space;
import io.whorl.storage.files.RocksNames;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** What this package needs of the engine's database. The native objects change when the database is reopened. */
public interface RepairableDatabase extends AutoCloseable {
    /** Returns the directory of the database's files. */
    Path database();

    boolean isOpen();

    RocksDB db();

    ColumnFamilyHandle family(Space space);

    /** Returns all column families: the journal's, followed by those of the spaces. */
    List<ColumnFamilyHandle> families();

    /** Returns about how many bytes a flush of all memtables would write. */
    long unflushedBytes() throws RocksDBException;

    /** Returns the table files of a space. */
    List<LiveFileMetaData> tables(Space space) throws RocksDBException;

    /** Returns the names of the table files for which the database was not opened in the {@link OpenMode#NORMAL} mode. */
    List<String> unopenableTables();

    /** Returns the table file with this name, unless it is obsolete. */
    default Optional<LiveFileMetaData> table(String name) {
        return db().getLiveFilesMetaData().stream()
                .filter(table -> RocksNames.nameOf(table).equals(name))
                .findAny();
    }

    default Path pathOf(LiveFileMetaData table) {
        return database().resolve(RocksNames.nameOf(table));
    }

    /** Opens a clone of this database's files, and empties one of its spaces. Only that space is compacted. */
    RepairableDatabase openClone(Path files, Space emptied) throws RocksDBException;

    /** Closes the database during {@link OfflineWork}, after which the engine reopens it. */
    void closeUntilReopened();

    @Override
    void close();
}
