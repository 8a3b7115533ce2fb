package io.whorl.backup;

import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A backup in the directory that is being pruned. For an unfinished backup, {@code manifest} is its plan. */
record StoredBackup(Path directory, BackupManifest manifest, boolean finished, boolean link) {
    private static final Logger LOG = LoggerFactory.getLogger(Prune.class);

    /** A bucket that has shrunk by more than this factor counts as emptied, because one in use does not stay empty. */
    private static final int MAX_SHRINK_FACTOR = 10;

    /** Reads the whole backup, and logs a warning if it is damaged. */
    boolean isIntact() {
        try {
            Backup.verifyFiles(directory);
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

    /**
     * Returns true if this backup has the same bucket as an older one of its cluster, and that bucket was not emptied.
     * If one of them records no ids, a namesake counts as the same bucket, unless most keys have gone.
     */
    boolean continues(StoredBackup older, BackupManifest.SavedBucket bucket) {
        String id = manifest.bucketIds().get(bucket.name());
        String olderId = older.manifest.bucketIds().get(bucket.name());
        return manifest.buckets().stream()
                .filter(own -> own.name().equals(bucket.name()) && MAX_SHRINK_FACTOR * own.keys() >= bucket.keys())
                .anyMatch(own -> id == null || olderId == null ? bucket.keys() <= 2 * own.keys() : id.equals(olderId));
    }

    boolean isBasedOn(StoredBackup full) {
        return manifest.since()
                .filter(base -> base.id().equals(full.manifest().id()))
                .isPresent();
    }
}
