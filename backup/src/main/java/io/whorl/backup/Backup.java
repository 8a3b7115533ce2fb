package io.whorl.backup;

import io.whorl.BucketOperations;
import io.whorl.ClusterMember;
import io.whorl.NodeOperations;
import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.api.BucketOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies what is in a running cluster to files, by way of one of its nodes. Immutable.
 *
 * <pre>{@code
 * BackupReport report = Backup.of(node).to(Path.of("/backups/monday"));
 * }</pre>
 *
 * <p>Each key is saved as a read would have found it while the backup ran, with all its siblings. Keys are independent of each other, so two that
 * were written together may be saved as of two instants. Registers and locks are not saved; the log names their buckets.
 */
public final class Backup {
    private static final Logger LOG = LoggerFactory.getLogger(Backup.class);

    private final BucketOperations cluster;
    private final Optional<List<String>> chosen;
    private final Optional<Path> since;
    private final Consumer<Progress> listener;

    private Backup(
            BucketOperations cluster,
            Optional<List<String>> chosen,
            Optional<Path> since,
            Consumer<Progress> listener) {
        this.cluster = cluster;
        this.chosen = chosen;
        this.since = since;
        this.listener = listener;
    }

    /** A backup of every bucket of this node's cluster. */
    public static Backup of(Whorl node) {
        return of((BucketOperations) node);
    }

    /** A backup of every bucket, by way of a client. */
    public static Backup of(BucketOperations cluster) {
        return new Backup(cluster, Optional.empty(), Optional.empty(), progress -> {});
    }

    /** This, of these buckets alone. */
    public Backup buckets(String... names) {
        return new Backup(cluster, Optional.of(List.of(names)), since, listener);
    }

    /**
     * This, without the values that a full backup has already. It takes less space, and as long; it can be restored while the full one is
     * where it was, seen from here.
     */
    public Backup since(Path full) {
        return new Backup(cluster, chosen, Optional.of(full), listener);
    }

    /** This, which tells how far it is after each part; on a thread of the backup's own. */
    public Backup progress(Consumer<Progress> told) {
        return new Backup(cluster, chosen, since, told);
    }

    /**
     * Makes the backup, and waits for it. If it fails or the process ends, the same call goes on where it stopped.
     *
     * @param directory for this backup alone; made if it does not exist
     * @throws BackupException if the directory has something else in it, or a finished backup
     * @throws UncheckedIOException if a file cannot be written
     * @throws io.whorl.api.WhorlException if the cluster does not answer for two minutes
     */
    public BackupReport to(Path directory) {
        try {
            makePrivate(directory);
            try (FileChannel file = FileChannel.open(
                            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock lock = lock(file)) {
                if (lock == null) {
                    throw new BackupException(
                            directory + " is being written by another backup; choose another directory");
                }
                return write(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the backup to " + directory + " failed: " + e, e);
        }
    }

    /**
     * Reads a whole backup, and checks every byte of it.
     *
     * @throws BackupException if it is damaged or unfinished
     * @throws UncheckedIOException if a file cannot be read
     */
    public static BackupReport verify(Path directory) {
        try {
            Manifest manifest = finished(directory);
            Optional<FullBackup> full = FullBackup.of(directory, manifest);
            if (full.isPresent()) {
                verify(full.get().directory());
            }
            for (int bucket = 0; bucket < manifest.buckets().size(); bucket++) {
                for (var saved : manifest.buckets().get(bucket).files().entrySet()) {
                    verify(Manifest.file(directory, bucket, saved.getKey()), saved.getValue(), entry -> {});
                }
            }
            return report(manifest);
        } catch (IOException e) {
            throw new UncheckedIOException("the backup in " + directory + " cannot be read: " + e, e);
        }
    }

    static Manifest finished(Path directory) throws IOException {
        return Manifest.read(directory, Manifest.FINISHED)
                .orElseThrow(() -> new BackupException(directory + " has no finished backup"
                        + (Files.exists(directory.resolve(Manifest.PLAN))
                                ? "; make the backup there again, to end it"
                                : "")));
    }

    /** Reads a file that has to be as it was saved. */
    static void verify(Path file, PartFile.Summary saved, Consumer<Entry> entries) throws IOException {
        if (!Files.exists(file)) {
            throw new BackupException(file + " is missing; use another copy of the backup");
        }
        if (!PartFile.read(file, entries).equals(saved)) {
            throw new BackupException(file + " is another one than was saved; use another copy of the backup");
        }
    }

    private static void makePrivate(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            Files.createDirectories(directory);
            DurableFiles.syncName(directory);
            if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            }
        }
    }

    private static FileLock lock(FileChannel file) throws IOException {
        try {
            return file.tryLock();
        } catch (OverlappingFileLockException e) {
            return null; // by another thread of this process
        }
    }

    private BackupReport write(Path directory) throws IOException {
        Optional<Manifest> before = Manifest.read(directory, Manifest.FINISHED);
        if (before.isPresent()) {
            throw new BackupException(
                    directory + " has the backup of " + before.get().begun() + "; choose a directory for each backup");
        }
        Optional<FullBackup> full = since.isPresent() ? Optional.of(FullBackup.in(since.get())) : Optional.empty();
        Manifest plan = plan(directory, full);
        AtomicLong keys = new AtomicLong();
        List<Manifest.SavedBucket> saved = new ArrayList<>();
        try (Workers workers = Workers.polite("whorl-backup")) {
            for (int i = 0; i < plan.buckets().size(); i++) {
                saved.add(save(directory, i, plan.buckets().get(i), full, workers, keys));
            }
        }
        Manifest whole = new Manifest(plan.begun(), Instant.now(), plan.hintsHeld(), saved, plan.since());
        whole.write(directory, Manifest.FINISHED);
        return report(whole);
    }

    private SortedMap<String, BucketOptions> savable() {
        SortedMap<String, BucketOptions> there = new TreeMap<>(Patience.request(cluster::buckets));
        // Registers cannot be read one after the other as of one moment, nor put back without a second winner.
        List<String> registers = there.keySet().stream()
                .filter(name -> there.get(name).linearizable())
                .toList();
        for (String name : chosen.orElse(List.of())) {
            if (registers.contains(name)) {
                throw new BackupException(
                        "bucket '" + name
                                + "' has registers or locks, which are not saved: put back, they could have a second winner. Leave it out");
            }
        }
        registers.forEach(there::remove);
        if (chosen.isEmpty() && !registers.isEmpty()) {
            LOG.warn(
                    "The backup leaves out {}: registers and locks are not saved. Keep what you need to make them again in a bucket",
                    registers);
        }
        return there;
    }

    private Manifest.SavedBucket planned(String name, BucketOptions options) {
        int parts = StoredEntries.parts(cluster, name, options).size();
        return new Manifest.SavedBucket(name, parts, options, new LinkedHashMap<>());
    }

    /** What to save: the same as before, if a backup to this directory stopped. */
    private Manifest plan(Path directory, Optional<FullBackup> full) throws IOException {
        SortedMap<String, BucketOptions> there = savable();
        List<String> names = chosen.orElseGet(() -> List.copyOf(there.keySet()));
        for (String name : names) {
            if (!there.containsKey(name)) {
                throw new BackupException(
                        "the cluster has no bucket '" + name + "' that can be saved; it has " + there.keySet());
            }
        }
        Optional<Manifest> begun = Manifest.read(directory, Manifest.PLAN);
        List<Manifest.SavedBucket> buckets = new ArrayList<>();
        for (String name : names) {
            buckets.add(planned(name, there.get(name)));
        }
        Optional<FullBackup.Reference> reference = full.map(known -> known.reference(directory));
        if (!full.map(known -> buckets.stream().allMatch(known::matches)).orElse(true)) {
            throw new BackupException("the backup in " + full.get().directory()
                    + " is of a cluster with another number of partitions; make a new full one");
        }
        if (begun.isPresent()) {
            boolean same = chosen.isPresent()
                    ? begun.get().buckets().equals(buckets)
                    : buckets.containsAll(begun.get().buckets());
            if (!same || !begun.get().since().equals(reference)) {
                throw new BackupException(directory
                        + " has an unfinished backup of other buckets, or since another one; choose another directory");
            }
            return begun.get();
        }
        try (Stream<Path> files = Files.list(directory)) {
            if (files.anyMatch(
                    file -> !file.endsWith("lock") && !file.toString().endsWith(".unfinished"))) {
                throw new BackupException(
                        directory + " has other files in it; choose an empty directory, or a new one");
            }
        }
        Instant now = Instant.now();
        Manifest plan = new Manifest(now, now, hintsHeld(), buckets, reference);
        plan.write(directory, Manifest.PLAN);
        return plan;
    }

    /** Of the node, or of all members with which the client is connected. */
    private long hintsHeld() {
        if (cluster instanceof WhorlClient client) {
            return client.members().stream()
                    .filter(ClusterMember::reachable)
                    .mapToLong(member -> hintsHeld(client.node(member.nodeId())))
                    .sum();
        }
        return cluster instanceof NodeOperations node ? hintsHeld(node) : 0;
    }

    private static long hintsHeld(NodeOperations node) {
        return node.metrics().gauges().getOrDefault("hints_held", 0L);
    }

    private Manifest.SavedBucket save(
            Path directory,
            int number,
            Manifest.SavedBucket bucket,
            Optional<FullBackup> full,
            Workers workers,
            AtomicLong keys)
            throws IOException {
        Files.createDirectories(Manifest.file(directory, number, 0).getParent());
        Map<Integer, PartFile.Summary> files = new ConcurrentSkipListMap<>();
        AtomicInteger done = new AtomicInteger();
        List<PartFile.Source> parts = StoredEntries.parts(cluster, bucket.name(), bucket.options());
        List<Callable<Callable<Void>>> tasks = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            int part = i;
            tasks.add(() -> {
                Path file = Manifest.file(directory, number, part);
                PartFile.Source source = full.map(known -> known.changed(bucket.name(), part, parts.get(part)))
                        .orElse(parts.get(part));
                boolean before = Files.exists(file);
                PartFile.Summary summary = before ? PartFile.read(file, entry -> {}) : PartFile.write(file, source);
                return () -> {
                    if (summary.keys() == 0) {
                        PartFile.discard(file);
                    } else {
                        files.put(part, summary);
                        if (!before) {
                            DurableFiles.finish(file);
                        }
                    }
                    long all = keys.addAndGet(summary.keys());
                    listener.accept(new Progress(bucket.name(), done.incrementAndGet(), parts.size(), all));
                    return null;
                };
            });
        }
        workers.runBoth(tasks);
        DurableFiles.syncName(Manifest.file(directory, number, 0));
        return new Manifest.SavedBucket(bucket.name(), bucket.parts(), bucket.options(), new LinkedHashMap<>(files));
    }

    private static BackupReport report(Manifest manifest) {
        SortedMap<String, Long> keys = new TreeMap<>();
        long bytes = 0;
        for (Manifest.SavedBucket bucket : manifest.buckets()) {
            keys.put(bucket.name(), bucket.keys());
            bytes += bucket.files().values().stream()
                    .mapToLong(PartFile.Summary::bytes)
                    .sum();
        }
        return new BackupReport(manifest.begun(), manifest.ended(), keys, bytes, manifest.hintsHeld());
    }
}
