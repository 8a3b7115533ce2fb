package io.whorl.storage;

import io.whorl.storage.directory.SyncedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.CompactionOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored list of the table files that have emptied blocks. Such a file has fewer entries than its properties state,
 * which a compaction reports as corruption. While the list exists, the database is opened without that check.
 */
final class RepairedTables {
    private static final Logger LOG = LoggerFactory.getLogger(RepairedTables.class);

    private final Path list;

    RepairedTables(Path database) {
        this.list = database.resolve("REPAIRED");
    }

    boolean exist() {
        return Files.exists(list);
    }

    void add(Path table) throws IOException {
        List<String> names = new ArrayList<>(names());
        names.add(table.getFileName().toString());
        byte[] lines = String.join("\n", names).getBytes(StandardCharsets.ISO_8859_1);
        SyncedFiles.replace(list, list.resolveSibling("REPAIRED.tmp"), lines);
    }

    /** Replaces the listed files with ordinary ones, as far as there is space, and deletes the list when all are gone. */
    void rewrite(RocksHandles rocks, FreeSpaceGuard space, Consumer<RocksDBException> onError) {
        try {
            rewriteAll(rocks, space);
        } catch (IOException | RocksDBException e) {
            LOG.debug("could not rewrite a repaired file; the next attempt follows soon", e);
            if (e instanceof RocksDBException error) {
                onError.accept(error);
            }
        }
    }

    private void rewriteAll(RocksHandles rocks, FreeSpaceGuard space) throws IOException, RocksDBException {
        for (String name : names()) {
            LiveFileMetaData table = rocks.table(name).orElse(null);
            if (table == null) {
                continue;
            }
            if (!space.admitsPurge(table.size()) || !ExitGuard.tryRun(() -> compact(rocks, table))) {
                return;
            }
        }
        Files.deleteIfExists(list);
    }

    private static void compact(RocksHandles rocks, LiveFileMetaData table) throws RocksDBException {
        try (CompactionOptions options = new CompactionOptions()) {
            rocks.db()
                    .compactFiles(
                            options,
                            rocks.family(RocksHandles.spaceOf(table).orElseThrow()),
                            List.of(table.fileName()),
                            table.level(),
                            0,
                            null);
        }
    }

    List<String> names() throws IOException {
        try {
            return Files.readAllLines(list, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }
}
