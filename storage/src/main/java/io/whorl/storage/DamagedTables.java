package io.whorl.storage;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.storage.directory.BackgroundCheck;
import io.whorl.storage.directory.DamageMarker;
import io.whorl.storage.directory.DirectoryLossSignal;
import io.whorl.storage.files.TableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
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
 * <p>A repair loses entries, so it is postponed until the {@link DamageLedger} has the consent for all affected replicas. The
 * database runs without compactions meanwhile. Damage that no repair can remove is recorded in the {@link DamageMarker}.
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
    private final StorageEngine engine;
    private final DamageLedger ledger;
    private final DamageMarker postponedMarker;
    private final Map<String, Integer> failedAttempts = new HashMap<>();

    /** How often a reported file was intact at a second read. */
    private final Map<String, Integer> falseAlarms = new HashMap<>();

    private BooleanSupplier isReadOnly = () -> false;

    DamagedTables(
            Path directory,
            RocksHandles rocks,
            FreeSpaceGuard freeSpace,
            DirectoryLossSignal loss,
            StorageEngine engine,
            RepairInstaller installer) {
        this.engine = engine;
        this.rocks = rocks;
        this.freeSpace = freeSpace;
        this.loss = loss;
        this.installer = installer;
        this.scrubber = new TableScrubber(rocks);
        this.thread =
                new BackgroundCheck("whorl-storage-scrub-" + directory.getFileName(), CHECK_INTERVAL, this::check);
        this.ledger = new DamageLedger(thread::wake);
        this.postponedMarker = DamageMarker.postponed(rocks.database());
    }

    /** @param isReadOnly see {@link StallAwareWriter#isReadOnlyForLackOfSpace} */
    void start(BooleanSupplier isReadOnly) {
        this.isReadOnly = isReadOnly;
        boolean isScrubOverdue = scrubber.isOverdue(Instant.now());
        new DamageMarker(rocks.database()).table().ifPresent(this::addBeyondRepair);
        postponedMarker.table().ifPresent(ledger.pending::add);
        thread.start();
        if (new RepairedTables(rocks.database()).exist() || isScrubOverdue || isRepairPending()) {
            thread.wake();
        }
    }

    /** Waits for a running repair. Damage that has stopped the node is examined first, or it would stop the next start too. */
    void stop() {
        thread.stop();
        for (String name : ledger.pending) {
            try {
                Optional<LiveFileMetaData> table = loss.failure() == null ? rocks.table(name) : Optional.empty();
                if (table.isPresent()) {
                    TableDamage.find(rocks, table.get())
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
        Optional<String> name = TableDamage.tableOf(error, rocks).filter(table -> !ledger.beyondRepair.contains(table));
        if (name.isPresent() && !ledger.postponed.containsKey(name.get()) && ledger.pending.add(name.get())) {
            LOG.warn("A table file is damaged: {}. Check the disk", error.getMessage());
            thread.wake();
        }
        return name.isPresent();
    }

    boolean isRepairPending() {
        return !ledger.pending.isEmpty();
    }

    DamageLedger ledger() {
        return ledger;
    }

    /** Examines the postponed files again, which reopens the database. Called when damage has made RocksDB reject a write. */
    void onWriteRejected() {
        if (ledger.pending.addAll(ledger.postponed.keySet())) {
            thread.wake();
        }
    }

    /** Returns what an operator can do about a damaged file that stays in the database. */
    Optional<String> obstacle() {
        return Stream.concat(ledger.beyondRepair.stream(), ledger.postponed.keySet().stream())
                .findFirst()
                .map(
                        name -> rocks.database().resolve(name)
                                + " is damaged, so the database cannot be compacted. Start any member that is down. If no member"
                                + " has the data, stop the node and put an intact copy of the file back, or accept the loss (acceptLoss)");
    }

    /** Repairs the reported files, or else verifies those that are due. */
    void check() {
        // A compaction can replace a file whose damage comes and goes.
        ledger.beyondRepair.removeIf(name -> Files.notExists(rocks.database().resolve(name)));
        ledger.postponed.forEach((name, replicas) -> {
            if (ledger.coversBlocks(replicas)) {
                ledger.pending.add(name);
            }
        });
        for (String name : List.copyOf(ledger.pending)) {
            if (loss.failure() != null || repairOrGiveUp(name)) {
                ledger.pending.remove(name);
                failedAttempts.remove(name);
                thread.wake(); // Another file may have waited for this one.
            }
        }
        if (loss.failure() == null && ledger.pending.isEmpty()) {
            if (rocks.isCompacting()) {
                new RepairedTables(rocks.database()).rewrite(rocks, freeSpace, this::report);
            }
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
            if (!rocks.isOpen()) {
                return true; // The engine has reported why it could not reopen the database.
            }
            boolean isOlderTable = TableDamage.tableOf(e, rocks)
                    .filter(other -> !other.equals(name))
                    .isPresent();
            boolean isIoError = e.getStatus() != null && e.getStatus().getCode() == Status.Code.IOError;
            if ((isOlderTable && report(e)) || (isIoError && mayRetry(name, e))) {
                return false;
            }
            if (isIoError && !TableFile.isCorruption(e)) {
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

    /** Space or file descriptors may be short for a moment, and giving up leaves the replicas quarantined. */
    private boolean mayRetry(String name, Exception error) {
        LOG.warn("An attempt to repair {} failed: {}", rocks.database().resolve(name), error.toString());
        return failedAttempts.merge(name, 1, Integer::sum) < MAX_FAILED_ATTEMPTS;
    }

    private boolean repair(String name) throws IOException, RocksDBException {
        Optional<LiveFileMetaData> table = rocks.table(name);
        if (table.isEmpty()) {
            // A compaction has replaced the file.
            return install(name, Optional.empty());
        }
        if (!hasSpaceToReopen(0)) {
            return false;
        }
        Optional<TableDamage> damage = TableDamage.find(rocks, table.get());
        if (damage.isEmpty()) {
            return reopenForIntactFile(name);
        }
        if (!damage.get().isRemovable()) {
            throw damage.get().error();
        }
        if (!hasSpaceToReopen(table.get().size())) {
            return false;
        }
        if (TableFile.hasIntactEntries(rocks.pathOf(table.get()))) {
            new RepairedTables(rocks.database()).add(rocks.pathOf(table.get()));
            return reopenForIntactFile(name);
        }
        try (TableRepair repair = new TableRepair(
                rocks, table.get(), RocksHandles.spaceOf(table.get()).orElseThrow())) {
            if (!repair.prepare()) {
                return reopenForIntactFile(name);
            }
            List<ReplicaId> replicas = repair.affectedReplicas(engine);
            return hasSpaceToReopen(0)
                    && (ledger.coversBlocks(replicas) ? install(name, Optional.of(repair)) : postpone(name, replicas));
        }
    }

    private boolean postpone(String name, List<ReplicaId> replicas) throws IOException, RocksDBException {
        ledger.postponed.put(name, replicas);
        postponedMarker.write(name);
        return installer.install(Optional.empty());
    }

    /** Compactions resume with this call, unless another file has a marker. */
    private boolean install(String name, Optional<TableRepair> repair) throws IOException, RocksDBException {
        ledger.postponed.remove(name);
        ledger.postponed.keySet().stream().findAny().ifPresentOrElse(postponedMarker::write, postponedMarker::delete);
        return installer.install(repair);
    }

    private boolean reopenForIntactFile(String name) throws IOException, RocksDBException {
        if (falseAlarms.getOrDefault(name, 0) == MAX_FAILED_ATTEMPTS) {
            condemn(name, "its damage keeps returning, so the disk or the memory is unreliable");
            return true;
        }
        boolean reopened = install(name, Optional.empty());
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
        addBeyondRepair(name);
        ledger.postponed.remove(name);
    }

    private void addBeyondRepair(String name) {
        if (rocks.isOpen() && rocks.table(name).flatMap(RocksHandles::spaceOf).equals(Optional.of(Space.DOTS))) {
            ledger.dotLogs.add(name);
        }
        ledger.beyondRepair.add(name);
    }

    /** Ends the attempts until the next start. */
    private void giveUp(String name, String reason) {
        ledger.postponed.remove(name);
        if (Files.notExists(rocks.database().resolve(name))) {
            return; // A compaction has replaced the file.
        }
        addBeyondRepair(name);
        LOG.error(
                "{} cannot be repaired: {}. {}", rocks.database().resolve(name), reason, StorageException.REPLACE_NODE);
    }
}
