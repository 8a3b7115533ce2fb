package io.whorl.storage.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hard links that let a database's files outlive a recovery that loses data. RocksDB stops at the first damaged record of its log,
 * and then deletes the log with all later batches. It also deletes the tables that a truncated manifest does not name. Both may have
 * last copies, which {@link DatabaseFile} can still read. A link copies no data, so this works on a nearly full disk.
 */
public final class RecoveryLinks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryLinks.class);

    /** RocksDB ignores a file with this prefix. */
    private static final String PREFIX = "unrecovered-";

    private final Path database;
    private final boolean coversAllFiles;
    private boolean isComplete;

    /** Links the logs and tables, unless the file system has no hard links. */
    public RecoveryLinks(Path database) {
        this.database = database;
        this.coversAllFiles = !Files.isDirectory(database) || linkAll(database);
    }

    private static boolean linkAll(Path database) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(database, "[0-9]*.{log,sst}")) {
            for (Path file : files) {
                Path link = file.resolveSibling(PREFIX + file.getFileName());
                if (Files.size(file) > 0 && !isLinked(file, link)) {
                    Files.createLink(link, file);
                }
            }
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("could not link the files of {}", database, e);
            return false;
        }
    }

    private static boolean isLinked(Path file, Path link) throws IOException {
        return Files.exists(file) && Files.exists(link) && Files.isSameFile(file, link);
    }

    /** Returns false if a recovery could delete a file for good. */
    public boolean coversAllFiles() {
        return coversAllFiles;
    }

    /** Records that the recovery has found every batch that it had to. */
    public void markComplete() {
        isComplete = true;
    }

    /**
     * After a complete recovery, deletes all links, including those of an interrupted start. Otherwise keeps those whose files
     * RocksDB has deleted.
     */
    @Override
    public void close() {
        if (!Files.isDirectory(database)) {
            return;
        }
        try (DirectoryStream<Path> links = Files.newDirectoryStream(database, PREFIX + "*")) {
            for (Path link : links) {
                Path file = link.resolveSibling(link.getFileName().toString().substring(PREFIX.length()));
                if (isComplete || isLinked(file, link)) {
                    Files.delete(link);
                }
            }
        } catch (IOException e) {
            LOG.warn("could not delete the files {}* in {}; the next start tries again", PREFIX, database, e);
        }
    }
}
