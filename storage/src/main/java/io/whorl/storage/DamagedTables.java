package io.whorl.storage;

import io.whorl.core.spi.StorageException;
import io.whorl.storage.directory.BackgroundCheck;
import io.whorl.storage.directory.DamageMarker;
import io.whorl.storage.directory.DirectoryLossSignal;
import io.whorl.storage.files.FlippedBit;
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
import java.util.function.BooleanSupplier;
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
 * <p>A block that cannot be removed may have just a {@link FlippedBit}. Any other damage is recorded in the
 * {@link DamageMarker}.
 */
final class DamagedTables {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedTables.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    /** Waiting for space does not count as an attempt. */
    private static final int MAX_FAILED_ATTEMPTS = 3;

    /** Reopens the database, which clears the error of a compaction, and completes a prepared repair if there is one. */
    interface RepairInstaller {
        /** Returns false if the database cannot be taken out of use at the moment. */
        boolean install(Optional<TableRepair> repair) throws IOException, RocksDBException;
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

    /** How often a reported file was intact at a second read. */
    private final Map<String, Integer> falseAlarms = new HashMap<>();

    private BooleanSupplier isReadOnly = () -> false;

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

    /** @param isReadOnly see {@link StallAwareWriter#isReadOnlyForLackOfSpace} */
    void start(BooleanSupplier isReadOnly) {
        this.isReadOnly = isReadOnly;
        boolean isScrubOverdue = scrubber.isOverdue(Instant.now());
        thread.start();
        if (new RepairedTables(rocks.database()).exist() || isScrubOverdue) {
            thread.wake();
        }
    }

    /** Waits for a running repair. Damage that has stopped the node is examined first, or it would stop the next start too. */
    void stop() {
        thread.stop();
        for (String name : pending) {
            try {
                Optional<LiveFileMetaData> table = loss.failure() == null ? rocks.table(name) : Optional.empty();
                if (table.isPresent()) {
                    correctBits(table.get())
                            .filter(damage -> !damage.isRemovable())
                            .ifPresent(damage -> condemn(name, damage.error().getMessage()));
                }
            } catch (RocksDBException e) {
                LOG.debug("could not examine {}", name, e);
            }
        }
    }

    /** Takes note of any error. Returns true if its cause is damage whose repair will be tried. */
    boolean report(RocksDBException error) {
        Optional<String> name =
                TableDamage.tableOf(error, rocks.database()).filter(table -> !beyondRepair.contains(table));
        if (name.isPresent() && pending.add(name.get())) {
            LOG.warn("A table file is damaged: {}. Check the disk", error.getMessage());
            thread.wake();
        }
        return name.isPresent();
    }

    boolean isRepairPending() {
        return !pending.isEmpty();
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
            reopenIfReadOnly();
        }
    }

    /** RocksDB does not always resume after a file was cut short for lack of space, and its Java binding cannot make it. */
    private void reopenIfReadOnly() {
        try {
            boolean hasSpace = hasSpaceToReopen(freeSpace.budget().tableBytes());
            if (hasSpace && isReadOnly.getAsBoolean() && installer.install(Optional.empty())) {
                LOG.info("Reopened {}, which had run out of space", rocks.database());
            }
        } catch (IOException | RocksDBException | StorageException e) {
            LOG.warn("{} has run out of space, and could not be reopened: {}", rocks.database(), e.toString());
        }
    }

    /** Returns false if the repair has to be tried again. */
    private boolean repairOrGiveUp(String name) {
        try {
            return repair(name);
        } catch (RocksDBException e) {
            boolean isOlderTable = TableDamage.tableOf(e, rocks.database())
                    .filter(other -> !other.equals(name))
                    .isPresent();
            boolean isIoError = e.getStatus() != null && e.getStatus().getCode() == Status.Code.IOError;
            if ((isOlderTable && report(e)) || (isIoError && mayRetry(name, e))) {
                return false;
            }
            if (isIoError) {
                giveUp(name, e.getMessage());
            } else {
                condemn(name, e.getMessage());
            }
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
        if (table.isEmpty()) {
            giveUp(name, "it is not part of the database");
            return true;
        }
        if (!hasSpaceToReopen(0)) {
            return false;
        }
        Optional<TableDamage> damage = correctBits(table.get());
        if (damage.isEmpty()) {
            return reopenForIntactFile(name);
        }
        if (!damage.get().isRemovable()) {
            throw damage.get().error();
        }
        if (!hasSpaceToReopen(table.get().size())) {
            return false;
        }
        try (TableRepair repair = new TableRepair(
                rocks, table.get(), RocksHandles.spaceOf(table.get()).orElseThrow())) {
            return repair.prepare()
                    ? hasSpaceToReopen(0) && installer.install(Optional.of(repair))
                    : reopenForIntactFile(name);
        }
    }

    /** Returns the damage that remains. */
    private Optional<TableDamage> correctBits(LiveFileMetaData table) throws RocksDBException {
        for (int corrections = 0; ; corrections++) {
            Optional<TableDamage> damage = TableDamage.find(rocks, table);
            if (damage.isEmpty()
                    || damage.get().isRemovable()
                    || corrections == StartupScrub.MAX_CORRECTIONS
                    || !FlippedBit.correct(rocks.pathOf(table), damage.get().error())) {
                return damage;
            }
        }
    }

    private boolean reopenForIntactFile(String name) throws IOException, RocksDBException {
        if (falseAlarms.getOrDefault(name, 0) == MAX_FAILED_ATTEMPTS) {
            giveUp(name, "its damage keeps returning, so the disk or the memory is unreliable");
            return true;
        }
        boolean reopened = installer.install(Optional.empty());
        falseAlarms.merge(name, reopened ? 1 : 0, Integer::sum);
        return reopened;
    }

    /** Reopening the database flushes its memtables. */
    private boolean hasSpaceToReopen(long otherBytes) throws RocksDBException {
        return freeSpace.admitsPurge(
                otherBytes + rocks.db().getAggregatedLongProperty(PurgeCompactor.MEMTABLE_BYTES_PROPERTY));
    }

    private void condemn(String name, String reason) {
        new DamageMarker(rocks.database()).write(name, reason);
        beyondRepair.add(name);
    }

    /** Ends the attempts until the next start. */
    private void giveUp(String name, String reason) {
        beyondRepair.add(name);
        if (Files.notExists(rocks.database().resolve(name))) {
            return; // A compaction has replaced the file.
        }
        LOG.error(
                "{} cannot be repaired: {}. {}", rocks.database().resolve(name), reason, StorageException.REPLACE_NODE);
    }
}
