package io.whorl.backup;

import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A backup in the directory that is being pruned. For an unfinished backup, {@code manifest} is its plan. */
record StoredBackup(Path directory, BackupManifest manifest, boolean finished, boolean link) {
    private static final Logger LOG = LoggerFactory.getLogger(Prune.class);

    /** Reads the whole backup, and logs a warning if it is damaged. */
    boolean isIntact() {
        try {
            Backup.verify(directory);
            return true;
        } catch (BackupException e) {
            LOG.warn("Prune does not count {}, which cannot be restored: {}", directory, e.getMessage());
        } catch (UncheckedIOException e) {
            // Another prune that keeps fewer backups may be deleting this one.
            if (!(e.getCause() instanceof NoSuchFileException)) {
                throw e;
            }
        }
        return false;
    }

    long keys() {
        return manifest.buckets().stream()
                .mapToLong(BackupManifest.SavedBucket::keys)
                .sum();
    }

    boolean isBasedOn(StoredBackup full) {
        return manifest.since()
                .filter(base -> base.id().equals(full.manifest().id()))
                .isPresent();
    }
}
