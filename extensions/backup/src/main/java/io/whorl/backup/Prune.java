package io.whorl.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes old backups.
 *
 * <pre>{@code
 * Prune.in(Path.of("/backups")).keep(7);
 * }</pre>
 *
 * <p>Several prunes may run on one directory at the same time. Each keeps the newest restorable backups, and treats a
 * file that has vanished as deleted by another.
 */
public final class Prune {
    private static final Logger LOG = LoggerFactory.getLogger(Prune.class);

    /** How far the clock of the machine that made a backup may be ahead of this machine's. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    private final Path parent;

    private Prune(Path parent) {
        this.parent = parent;
    }

    /**
     * Returns a prune of the finished backups in the subdirectories of {@code parent}. A symbolic link does not count
     * as a backup, and nothing is ever deleted through one.
     */
    public static Prune in(Path parent) {
        return new Prune(parent);
    }

    /**
     * Keeps the newest restorable backups and deletes the older ones. The backups to keep are {@linkplain Backup#verify
     * verified} before anything is deleted. A damaged backup does not count: it is named in the log, and an older
     * backup is kept in its place. A backup that is dated more than an hour in the future is kept and logged, but does
     * not count either, because its real age is unknown.
     *
     * <p>The following are also kept: backups that a symbolic link in the directory points to, unfinished backups, full
     * backups that a remaining backup depends on, and files that are not part of a backup. If the newest backup was
     * made while the cluster reported a loss of data, the last intact backup from before that loss is kept too.
     *
     * <p>The last intact backup of every other cluster is kept and logged until it is deleted by hand, because the
     * newer backups may be those of a cluster that was rebuilt empty. A backup that does not record its cluster counts
     * as another cluster's if it has more than twice as many keys as the newest backup. The same holds for the last
     * backup of a bucket that is missing or created again in the newer ones, or has less than a tenth of its keys there.
     * If all of those may contain parts of transactions, the last one that does not is kept.
     *
     * <p>A backup with an unreadable manifest is kept. If a backup does not record the ids of its buckets, a bucket
     * counts as created again when that backup has over twice as many of its keys.
     *
     * @param newest the number of backups to keep, at least 1
     * @return the directories of the backups that this call deleted, oldest first
     * @throws BackupException if there are more than {@code newest} backups and all are damaged, or if a later version
     *     of Whorl wrote one of them. Nothing is deleted in that case
     * @throws UncheckedIOException if a file cannot be read or deleted
     */
    public List<Path> keep(int newest) {
        if (newest < 1) {
            throw new IllegalArgumentException("the number of backups to keep must be at least 1, but was " + newest);
        }
        try {
            List<StoredBackup> allBackups = list();
            List<StoredBackup> old = olderThanKept(allBackups, newest);
            keepDependencies(allBackups, old);
            List<Path> deleted = new ArrayList<>();
            for (StoredBackup backup : old) {
                if (delete(backup.directory(), backup.manifest())) {
                    deleted.add(backup.directory());
                }
            }
            return deleted;
        } catch (IOException e) {
            throw new UncheckedIOException("old backups in " + parent + " could not be deleted: " + e, e);
        }
    }

    /** Returns the backups, the oldest first. */
    private List<StoredBackup> list() throws IOException {
        List<StoredBackup> allBackups = new ArrayList<>();
        try (Stream<Path> children = Files.list(parent)) {
            for (Path directory : children.filter(Files::isDirectory).sorted().toList()) {
                boolean finished = Files.exists(directory.resolve(BackupManifest.FINISHED));
                read(directory, finished ? BackupManifest.FINISHED : BackupManifest.PLAN)
                        .ifPresent(manifest -> allBackups.add(
                                new StoredBackup(directory, manifest, finished, Files.isSymbolicLink(directory))));
            }
        }
        allBackups.sort(Comparator.comparing(candidate -> candidate.manifest().begun()));
        return allBackups;
    }

    private static Optional<BackupManifest> read(Path directory, String name) throws IOException {
        try {
            return BackupManifest.read(directory, name);
        } catch (NoSuchFileException deletedMeanwhile) {
            return Optional.empty();
        } catch (BackupException e) {
            if (BackupManifest.isFromLaterVersion(directory.resolve(name))) {
                throw new BackupException(
                        directory + " was written by a later version of Whorl and may need one of the other backups,"
                                + " so nothing was deleted; prune with that version",
                        e);
            }
            LOG.warn("Prune skips {} and does not count it: {}", directory, e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Verifies backups, newest first, until {@code count} intact ones are found, and returns the remaining older ones.
     */
    private List<StoredBackup> olderThanKept(List<StoredBackup> allBackups, int count) throws IOException {
        List<StoredBackup> backups = new ArrayList<>(allBackups.stream()
                .filter(candidate -> candidate.finished() && !candidate.link())
                .filter(candidate -> !isDatedInFuture(candidate))
                .toList());
        if (backups.size() <= count) {
            return new ArrayList<>();
        }
        // Copies of one backup count once.
        Set<String> intact = new HashSet<>();
        List<StoredBackup> kept = new ArrayList<>();
        while (!backups.isEmpty() && intact.size() < count) {
            StoredBackup backup = backups.remove(backups.size() - 1);
            if (backup.isIntact()) {
                kept.add(backup);
                intact.add(backup.manifest().id());
            }
        }
        if (intact.isEmpty()) {
            throw new BackupException("none of the backups in " + parent
                    + " can be restored, so nothing was deleted; create a new full backup");
        }
        backups.removeAll(LastCopies.among(backups, kept));
        return backups;
    }

    private static boolean isDatedInFuture(StoredBackup backup) {
        Instant begun = backup.manifest().begun();
        boolean future = begun.isAfter(Instant.now().plus(MAX_CLOCK_SKEW));
        if (future) {
            LOG.warn(
                    "Prune keeps {} and does not count it: it is dated {}, which is in the future. Check the clocks, and"
                            + " delete it by hand if it is not needed",
                    backup.directory(),
                    begun);
        }
        return future;
    }

    /** Removes from {@code old} every backup that a remaining backup depends on, directly or indirectly. */
    private static void keepDependencies(List<StoredBackup> allBackups, List<StoredBackup> old) throws IOException {
        Deque<StoredBackup> remaining = new ArrayDeque<>(allBackups);
        remaining.removeAll(old);
        while (!remaining.isEmpty() && !old.isEmpty()) {
            BackupManifest manifest = remaining.peek().manifest();
            Set<Path> directories = realDirectories(remaining.remove());
            for (StoredBackup backup : List.copyOf(old)) {
                String id = backup.manifest().id();
                Optional<Path> real = realPath(backup.directory());
                // An equal id also catches one directory that is mounted under two names.
                if (id.equals(manifest.id())
                        || manifest.since().filter(full -> full.id().equals(id)).isPresent()
                        || real.isPresent() && directories.stream().anyMatch(folder -> folder.startsWith(real.get()))) {
                    old.remove(backup);
                    remaining.add(backup);
                }
            }
        }
    }

    /** Returns the real directories of a backup's files, some of which may be links into another backup. */
    private static Set<Path> realDirectories(StoredBackup backup) throws IOException {
        Set<Path> directories = new HashSet<>();
        List<BackupManifest.SavedBucket> buckets = backup.manifest().buckets();
        for (int i = 0; i < buckets.size(); i++) {
            for (int part : buckets.get(i).files().keySet()) {
                realPath(BackupManifest.file(backup.directory(), i, part))
                        .ifPresent(file -> directories.add(file.getParent()));
            }
        }
        return directories;
    }

    /** Returns the path without links, or empty if the file does not exist. */
    private static Optional<Path> realPath(Path path) throws IOException {
        try {
            return Files.exists(path) ? Optional.of(path.toRealPath()) : Optional.empty();
        } catch (NoSuchFileException deletedMeanwhile) {
            return Optional.empty();
        }
    }

    /**
     * Deletes the manifest last, so that a partly deleted backup is recognized as damaged and deleted by the next
     * prune.
     *
     * @return false if another prune deleted the manifest first
     */
    private static boolean delete(Path directory, BackupManifest manifest) throws IOException {
        for (int i = 0; i < manifest.buckets().size(); i++) {
            Path folder = BackupManifest.file(directory, i, 0).getParent();
            if (Files.isSymbolicLink(folder)) {
                Files.deleteIfExists(folder);
                continue;
            }
            for (int part : manifest.buckets().get(i).files().keySet()) {
                Files.deleteIfExists(BackupManifest.file(directory, i, part));
            }
            deleteIfEmpty(folder);
        }
        for (String name : List.of(RestoreLog.NAME, OriginFile.NAME, LossFile.NAME, BackupManifest.PLAN, Backup.LOCK)) {
            Files.deleteIfExists(directory.resolve(name));
        }
        boolean deleted = Files.deleteIfExists(directory.resolve(BackupManifest.FINISHED));
        deleteIfEmpty(directory);
        return deleted;
    }

    private static void deleteIfEmpty(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            boolean empty;
            try (Stream<Path> children = Files.list(directory)) {
                empty = children.findAny().isEmpty();
            } catch (NoSuchFileException deletedMeanwhile) {
                return;
            }
            if (empty) {
                Files.deleteIfExists(directory);
            }
        }
    }
}
