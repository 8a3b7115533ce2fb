package io.whorl.storage;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageException;
import io.whorl.storage.directory.DirectoryLossSignal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the table files in which a read, a compaction or the {@link TableScrubber} has found damage, and
 * {@linkplain TableRepair repairs} them on a thread of its own. RocksDB accepts no write once a compaction has met a
 * damaged block, even one whose keys were deleted long ago.
 *
 * <p>Files of the meta space and of the journal are not repaired. They hold votes, promises and other state that no peer
 * can restore.
 */
final class DamagedTables {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedTables.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final Pattern TABLE_NAME = Pattern.compile("(\\d+\\.sst) offset");

    /** Waiting for space does not count as an attempt. */
    private static final int MAX_FAILED_ATTEMPTS = 3;

    /** Completes a prepared repair. */
    interface RepairInstaller {
        /** Returns false if the database cannot be taken out of use at the moment. */
        boolean install(TableRepair repair) throws IOException, RocksDBException;
    }

    private final RocksHandles rocks;
    private final FreeSpaceGuard freeSpace;
    private final DirectoryLossSignal loss;
    private final RepairInstaller installer;
    private final TableScrubber scrubber;
    private final BackgroundCheck thread;
    private final Set<String> pending = ConcurrentHashMap.newKeySet();
    private final Set<String> beyondRepair = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> failedAttempts = new HashMap<>();

    DamagedTables(
            Path directory,
            RocksHandles rocks,
            FreeSpaceGuard freeSpace,
            DirectoryLossSignal loss,
            RepairInstaller installer) {
        this.rocks = rocks;
        this.freeSpace = freeSpace;
        this.loss = loss;
        this.installer = installer;
        this.scrubber = new TableScrubber(rocks);
        this.thread =
                new BackgroundCheck("whorl-storage-scrub-" + directory.getFileName(), CHECK_INTERVAL, this::check);
    }

    void start() {
        thread.start();
        if (new RepairedTables(rocks.database()).exist()) {
            thread.wake();
        }
    }

    /** Waits for a running repair. */
    void stop() {
        thread.stop();
    }

    /** Takes note of any error. Returns true if its cause is damage whose repair will be tried. */
    boolean report(RocksDBException error) {
        Optional<String> name = damagedTable(error).filter(table -> !beyondRepair.contains(table));
        if (name.isPresent() && pending.add(name.get())) {
            LOG.warn("A table file is damaged: {}. Check the disk", error.getMessage());
            thread.wake();
        }
        return name.isPresent();
    }

    boolean isRepairPending() {
        return !pending.isEmpty();
    }

    private static Optional<String> damagedTable(RocksDBException error) {
        Matcher name = TABLE_NAME.matcher(String.valueOf(error.getMessage()));
        return TableFile.isCorruption(error) && name.find() ? Optional.of(name.group(1)) : Optional.empty();
    }

    /** Repairs the reported files, or else verifies those that are due. */
    void check() {
        for (String name : List.copyOf(pending)) {
            if (loss.failure() != null || repairOrGiveUp(name)) {
                pending.remove(name);
                failedAttempts.remove(name);
                thread.wake(); // Another file may have waited for this one.
            }
        }
        if (loss.failure() == null && pending.isEmpty()) {
            new RepairedTables(rocks.database()).rewrite(rocks, freeSpace, this::report);
            scrubber.scrub(Instant.now(), this::report);
        }
    }

    /** Returns false if the repair has to be tried again. */
    private boolean repairOrGiveUp(String name) {
        try {
            return repair(name);
        } catch (RocksDBException e) {
            boolean isOlderTable =
                    damagedTable(e).filter(other -> !other.equals(name)).isPresent();
            boolean isIoError = e.getStatus() != null && e.getStatus().getCode() == Status.Code.IOError;
            if ((isOlderTable && report(e)) || (isIoError && mayRetry(name, e))) {
                return false;
            }
            giveUp(name, e.getMessage());
        } catch (IOException | RuntimeException e) {
            if (mayRetry(name, e)) {
                return false;
            }
            giveUp(name, e.toString());
        }
        return true;
    }

    /** Space or file descriptors may be short for a moment, and giving up costs a replica its intact entries too. */
    private boolean mayRetry(String name, Exception error) {
        LOG.warn("An attempt to repair {} failed: {}", rocks.database().resolve(name), error.toString());
        return failedAttempts.merge(name, 1, Integer::sum) < MAX_FAILED_ATTEMPTS;
    }

    private boolean repair(String name) throws IOException, RocksDBException {
        Optional<LiveFileMetaData> table = rocks.table(name);
        Optional<Space> space = table.flatMap(RocksHandles::spaceOf).filter(found -> found != Space.META);
        if (space.isEmpty()) {
            giveUp(name, "only files of records, dot logs and hints can be");
            return true;
        }
        if (!hasSpaceToReopen(table.get().size())) {
            return false;
        }
        try (TableRepair repair = new TableRepair(rocks, table.get(), space.get())) {
            if (!repair.prepare()) {
                giveUp(name, "a second read found no damage, so the disk or the memory is unreliable");
                return true;
            }
            return hasSpaceToReopen(0) && installer.install(repair);
        }
    }

    /** Reopening the database flushes its memtables. */
    private boolean hasSpaceToReopen(long otherBytes) throws RocksDBException {
        return freeSpace.admitsPurge(
                otherBytes + rocks.db().getAggregatedLongProperty(PurgeCompactor.MEMTABLE_BYTES_PROPERTY));
    }

    private void giveUp(String name, String reason) {
        beyondRepair.add(name);
        if (Files.notExists(rocks.database().resolve(name))) {
            return; // A compaction has replaced the file.
        }
        LOG.error(
                "{} cannot be repaired: {}. {}", rocks.database().resolve(name), reason, StorageException.REPLACE_NODE);
    }
}
