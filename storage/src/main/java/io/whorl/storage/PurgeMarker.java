package io.whorl.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file whose modification time is the start of the last complete purge. Without it, a node that restarts more
 * often than it purges would never purge.
 */
final class PurgeMarker {
    private static final Logger LOG = LoggerFactory.getLogger(PurgeMarker.class);

    private final Path file;

    PurgeMarker(Path database) {
        this.file = database.resolve("PURGED");
    }

    /** Returns the time since the last purge. If that is unknown or in the future, the time counts from now on. */
    Duration age() {
        long purgedAt = file.toFile().lastModified();
        Instant now = Instant.now();
        if (purgedAt == 0 || purgedAt > now.toEpochMilli()) {
            write(now);
            return Duration.ZERO;
        }
        return Duration.ofMillis(now.toEpochMilli() - purgedAt);
    }

    void write(Instant purgedAt) {
        try {
            file.toFile().createNewFile();
            Files.setLastModifiedTime(file, FileTime.from(purgedAt));
        } catch (IOException e) {
            LOG.debug("could not update {}; a restart will move the next purge", file, e);
        }
    }
}
