package io.whorl.backup;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.api.BucketMismatchException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Writes a backup into a cluster: the one that it was made of, a new one, or one of another size, while it serves callers. Immutable.
 *
 * <pre>{@code
 * Restore.from(Path.of("/backups/monday")).into(node);
 * }</pre>
 *
 * <p>What is restored are ordinary writes. Keys that the backup does not have stay as they are.
 */
public final class Restore {

    private final Path directory;
    private final Optional<String> bucket;
    private final Optional<String> other;
    private final boolean keepsExisting;
    private final boolean resumes;
    private final Consumer<Progress> listener;

    private Restore(
            Path directory,
            Optional<String> bucket,
            Optional<String> other,
            boolean keepsExisting,
            boolean resumes,
            Consumer<Progress> listener) {
        this.directory = directory;
        this.bucket = bucket;
        this.other = other;
        this.keepsExisting = keepsExisting;
        this.resumes = resumes;
        this.listener = listener;
    }

    /** A restore of all buckets in a backup; what keys have in the cluster is replaced by what the backup has of them. */
    public static Restore from(Path directory) {
        return new Restore(directory, Optional.empty(), Optional.empty(), false, false, progress -> {});
    }

    /** This, of one bucket alone. */
    public Restore bucket(String name) {
        return new Restore(directory, Optional.of(name), other, keepsExisting, resumes, listener);
    }

    /** This, of one bucket alone, into one of another name: to look at old data beside the present ones. */
    public Restore bucketAs(String name, String into) {
        return new Restore(directory, Optional.of(name), Optional.of(into), keepsExisting, resumes, listener);
    }

    /** This, but keys that have a value in the cluster keep it. */
    public Restore keepExisting() {
        return new Restore(directory, bucket, other, true, resumes, listener);
    }

    /**
     * This, which leaves out the parts that an earlier attempt has written, as the file {@code restored} in the backup's directory says. Only right if that was into the same
     * cluster, and nobody has changed its data back since.
     */
    public Restore resume() {
        return new Restore(directory, bucket, other, keepsExisting, true, listener);
    }

    /** This, which tells how far it is after each part; on a thread of the restore's own. */
    public Restore progress(Consumer<Progress> told) {
        return new Restore(directory, bucket, other, keepsExisting, resumes, told);
    }

    /**
     * Restores, and waits for it. Buckets that do not exist are created as they were. After a failure it can be repeated, or {@linkplain #resume resumed}.
     *
     * @return how many keys were written to each bucket
     * @throws BackupException if the backup is damaged or unfinished, has no such bucket, or has a value above the node's {@code maxValueSize}. Nothing is written then.
     *     Also at the end, with all else restored, if the siblings of a key exceed 16 MiB together: only the latest that fit are written
     * @throws BucketMismatchException if a bucket exists with other options; restore it by another name
     * @throws UncheckedIOException if a file cannot be read
     * @throws io.whorl.api.WhorlException if the cluster does not answer for two minutes
     */
    public SortedMap<String, Long> into(Whorl node) {
        return into((BucketOperations) node);
    }

    /** The same, by way of a client. */
    public SortedMap<String, Long> into(BucketOperations cluster) {
        try {
            Manifest manifest = Backup.finished(directory);
            List<String> names =
                    manifest.buckets().stream().map(Manifest.SavedBucket::name).toList();
            if (bucket.isPresent() && !names.contains(bucket.get())) {
                throw new BackupException(directory + " has no bucket '" + bucket.get() + "'; it has " + names);
            }
            Optional<FullBackup> full = FullBackup.of(directory, manifest);
            if (full.isPresent()) {
                Backup.verify(full.get().directory());
            }
            PartLog log = PartLog.open(directory, resumes);
            SortedMap<String, Long> restored = new TreeMap<>();
            AtomicLong all = new AtomicLong();
            Set<String> tooLarge;
            try (Workers workers = Workers.eager("whorl-restore")) {
                List<Integer> chosen = IntStream.range(0, names.size())
                        .filter(i -> bucket.isEmpty() || bucket.get().equals(names.get(i)))
                        .boxed()
                        .toList();
                tooLarge = verify(manifest, chosen, full, cluster, workers);
                create(cluster, chosen.stream().map(manifest.buckets()::get).toList());
                for (int i : chosen) {
                    Manifest.SavedBucket saved = manifest.buckets().get(i);
                    String name = other.orElse(saved.name());
                    long before = all.get();
                    restore(cluster, name, i, saved, full, log, workers, all);
                    restored.put(name, all.get() - before);
                }
            }
            log.end();
            if (!tooLarge.isEmpty()) {
                throw new BackupException(
                        "the oldest siblings of these keys are not restored, since puts take at most 16 MiB for one key: "
                                + String.join(", ", tooLarge) + ". All else is restored. Check their values, and keep "
                                + directory + ", which has all siblings");
            }
            return restored;
        } catch (IOException e) {
            throw new UncheckedIOException("the restore from " + directory + " failed: " + e, e);
        }
    }

    /** Reads all, also what an earlier attempt has written; names the keys that have more siblings than puts take. */
    private Set<String> verify(
            Manifest manifest,
            List<Integer> chosen,
            Optional<FullBackup> full,
            BucketOperations cluster,
            Workers workers)
            throws IOException {
        Set<String> tooLarge = new ConcurrentSkipListSet<>();
        List<Callable<Void>> tasks = new ArrayList<>();
        for (int number : chosen) {
            Manifest.SavedBucket saved = manifest.buckets().get(number);
            ValueLimit limit = ValueLimit.of(cluster, saved.options());
            Consumer<Entry> fits = entry -> {
                limit.refusal(entry).ifPresent(why -> {
                    throw new BackupException("bucket '" + saved.name() + "' of " + directory + ": " + why);
                });
                if (entry.fitting().size() < entry.values().size() && !entry.hasExpired()) {
                    tooLarge.add(entry.keyForMessage() + " of bucket '" + saved.name() + "'");
                }
            };
            saved.files()
                    .forEach((part, summary) -> tasks.add(() -> {
                        Path file = Manifest.file(directory, number, part);
                        Backup.verify(file, summary, fits);
                        full.ifPresent(known -> known.whole(saved.name(), part, PartFile.source(file))
                                .writeTo(fits));
                        return null;
                    }));
        }
        workers.run(tasks);
        return tooLarge;
    }

    /** Those that exist come first: if one has other options, nothing has been changed. */
    private void create(BucketOperations cluster, List<Manifest.SavedBucket> buckets) {
        Set<String> there = Patience.request(cluster::buckets).keySet();
        buckets.stream()
                .sorted(Comparator.comparing(saved -> !there.contains(other.orElse(saved.name()))))
                .forEach(saved -> Patience.request(() -> {
                    cluster.createBucket(other.orElse(saved.name()), saved.options());
                    return saved;
                }));
    }

    private void restore(
            BucketOperations cluster,
            String name,
            int number,
            Manifest.SavedBucket saved,
            Optional<FullBackup> full,
            PartLog log,
            Workers workers,
            AtomicLong all)
            throws IOException {
        Target target = Target.of(cluster, name, saved.options(), keepsExisting);
        AtomicInteger done = new AtomicInteger();
        List<Callable<Void>> tasks = new ArrayList<>();
        saved.files()
                .forEach((part, summary) -> tasks.add(() -> {
                    if (!log.has(name, saved.name(), part)) {
                        Path file = Manifest.file(directory, number, part);
                        PartFile.Source source = PartFile.source(file);
                        all.addAndGet(write(
                                full.map(known -> known.whole(saved.name(), part, source))
                                        .orElse(source),
                                target));
                        log.add(name, saved.name(), part);
                    }
                    listener.accept(new Progress(
                            name, done.incrementAndGet(), saved.files().size(), all.get()));
                    return null;
                }));
        workers.run(tasks);
    }

    private static long write(PartFile.Source source, Target target) {
        AtomicLong written = new AtomicLong();
        Portions portions = new Portions(entries -> written.addAndGet(target.write(entries)));
        source.writeTo(portions);
        portions.flush();
        return written.get();
    }
}
