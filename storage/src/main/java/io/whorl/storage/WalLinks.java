package io.whorl.storage;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hard links that let the write-ahead log outlive its recovery. RocksDB stops at the first damaged record, and then deletes the
 * log with all later batches. Those may be last copies, which {@link DatabaseFile} can still read. A link needs no space, so this
 * works on a full disk.
 */
final class WalLinks {
    private static final Logger LOG = LoggerFactory.getLogger(WalLinks.class);

    /** RocksDB ignores a log with this prefix. */
    private static final String PREFIX = "unrecovered-";

    private WalLinks() {}

    /** Links the files of the log, unless the file system has no hard links. */
    static void create(Path database) {
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(database, "[0-9]*.log")) {
            for (Path log : logs) {
                Path link = log.resolveSibling(PREFIX + log.getFileName());
                if (Files.size(log) > 0 && !Files.exists(link)) {
                    Files.createLink(link, log);
                }
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("could not link the write-ahead log of {}", database, e);
        }
    }

    /** Deletes all links, including those of an interrupted start. Call this method once a recovery has proved complete. */
    static void delete(Path database) {
        try (DirectoryStream<Path> links = Files.newDirectoryStream(database, PREFIX + "*")) {
            for (Path link : links) {
                Files.delete(link);
            }
        } catch (IOException e) {
            LOG.warn("could not delete the files {}* in {}; the next start tries again", PREFIX, database, e);
        }
    }
}
