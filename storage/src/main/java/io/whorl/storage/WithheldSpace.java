package io.whorl.storage;

import io.whorl.core.version.ByteWriter;
import io.whorl.storage.PurgeSchedule.PurgeDelay;
import io.whorl.storage.directory.FreeSpaceGuard;
import io.whorl.storage.directory.SealedFile;
import io.whorl.storage.directory.TimeMarker;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Notices that the files which a purge replaces keep their space, as they do under a snapshot of the file system. Such a purge
 * would fill the disk that it is meant to free, so it is suspended once space is short.
 *
 * <p>The measure is the <em>capacity</em>: the spare space plus the size of the database's files. The node's own writes do not
 * change it. Another program's writes do, so a loss counts only if the files that a slice has deleted can explain it. Such
 * writes can still look like a snapshot, so a suspended purge is tried again from time to time. Each attempt costs space,
 * so a suspension is stored and outlasts a restart.
 */
final class WithheldSpace {

    private static final Duration RETRY_WHILE_FULL = Duration.ofHours(1);

    /** The spare space, and the size of each file of the database. */
    record VolumeUsage(Map<String, Long> files, long spareBytes) {
        /** A file that is deleted meanwhile counts twice rather than not at all. */
        static VolumeUsage of(Path database, FreeSpaceGuard space) {
            return new VolumeUsage(
                    Stream.ofNullable(database.toFile().listFiles())
                            .flatMap(Arrays::stream)
                            .collect(Collectors.toMap(File::getName, File::length, Math::max)),
                    space.spareBytes());
        }

        long capacity() {
            return bytesOf(name -> true) + spareBytes;
        }

        long bytesOf(Predicate<String> names) {
            return files.keySet().stream().filter(names).mapToLong(files::get).sum();
        }
    }

    private final Path file;
    private final long toleranceBytes;
    private VolumeUsage previous;
    private long withheldBytes;
    private long capacityToResume;
    private long suspendedAt;
    private boolean wasSuspendedWhileFull;
    private boolean isFromEarlierProcess;

    /** The time until which a completed purge makes a probe unnecessary. */
    private long trustedUntil;

    /** The number of consecutive purges that have been suspended. */
    private volatile int suspensions;

    /** @param toleranceBytes the loss of capacity that preallocated files can explain */
    WithheldSpace(Path database, long toleranceBytes, long nanos) {
        this.file = database.resolve("PURGE_SUSPENDED");
        this.toleranceBytes = toleranceBytes;
        this.trustedUntil = nanos;
        SealedFile.read(file).ifPresent(stored -> {
            suspensions = stored.i32();
            capacityToResume = stored.i64();
            suspendedAt = nanos - new TimeMarker(file).age().toNanos();
            isFromEarlierProcess = true;
        });
    }

    /**
     * Returns false if a {@link SnapshotProbe} would only hold up the purge. There are two such cases:
     *
     * <ul>
     *   <li>A purge has just completed. Writes are then so fast that the next one must not be suspended by mistake.
     *   <li>The lost space has come back. On a file system that frees deleted files late, a purge would otherwise never get
     *       beyond its probe. This does not count after a restart, which also returns preallocated space.
     * </ul>
     */
    boolean needsProbe(VolumeUsage usage, long nanos) {
        return nanos - trustedUntil >= 0 && (isFromEarlierProcess || !hasReturned(usage));
    }

    void onPurgeStarted(VolumeUsage usage) {
        previous = usage;
        withheldBytes = 0;
    }

    /** Returns the loss of capacity that counts for the slice. */
    long onSlicePurged(VolumeUsage usage) {
        long lost = previous.capacity() - usage.capacity();
        long deleted = previous.bytesOf(name -> !usage.files().containsKey(name));
        long counted = lost <= deleted + toleranceBytes ? Math.min(lost, deleted) : 0;
        withheldBytes += counted;
        previous = usage;
        return counted;
    }

    void onPurgeCompleted(long nanos) {
        trustedUntil = nanos + PurgeDelay.DEFAULT.min().toNanos();
        file.toFile().delete();
        suspensions = 0;
    }

    /** Returns true if the running purge has cost space, and has to end. */
    boolean suspendIfLost(long nanos) {
        if (withheldBytes <= toleranceBytes) {
            return false;
        }
        capacityToResume = previous.capacity() + withheldBytes / 2;
        suspendedAt = nanos;
        wasSuspendedWhileFull = previous.spareBytes() < 0;
        isFromEarlierProcess = false;
        SealedFile.write(file, new ByteWriter().i32(suspensions + 1).i64(capacityToResume));
        suspensions++;
        return true;
    }

    boolean isSuspended() {
        return suspensions > 0;
    }

    /** Returns true if a purge is suspended, and half of the space that it has cost is back. */
    private boolean hasReturned(VolumeUsage usage) {
        return isSuspended() && usage.capacity() >= capacityToResume;
    }

    /**
     * Returns true if the suspended purge should be tried again. A node that rejects writes has less to lose.
     *
     * @param isDue whether the schedule asks for a purge
     */
    boolean mayResume(VolumeUsage usage, long nanos, boolean isDue) {
        boolean fitsTwice = usage.bytesOf(name -> true) <= usage.spareBytes();
        if (fitsTwice || hasReturned(usage)) {
            return true;
        }
        long waited = nanos - suspendedAt;
        if (usage.spareBytes() < 0) {
            return suspensions == 1 || !wasSuspendedWhileFull || waited >= RETRY_WHILE_FULL.toNanos();
        }
        Duration pause = suspensions == 1 && isDue ? PurgeDelay.DEFAULT.min() : PurgeDelay.DEFAULT.max();
        return waited >= pause.toNanos();
    }
}
