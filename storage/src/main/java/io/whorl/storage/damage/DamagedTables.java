package io.whorl.storage.damage;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.LossConsent;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.storage.directory.BackgroundCheck;
import io.whorl.storage.directory.DirectoryLossSignal;
import io.whorl.storage.directory.FreeSpaceGuard;
import io.whorl.storage.directory.ReadErrors;
import io.whorl.storage.files.RocksNames;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the table files in which a read, a compaction or the {@link TableScrubber} has found damage, and
 * runs a {@link DatabaseRepair} on a thread of its own. RocksDB accepts no write once a compaction has met a
 * damaged block, even one whose keys were deleted long ago.
 *
 * <p>A repair loses entries, so it is postponed until the {@link DamageLedger} has the consent for all affected replicas. If a
 * compaction meets the damage meanwhile, the database is reopened without compactions. Damage that no repair can remove, or
 * only a costly one, is recorded in the {@link DamageMarker}, so that the node replaces itself.
 */
public final class DamagedTables {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedTables.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    /** Waiting for space does not count as an attempt. */
    private static final int MAX_FAILED_ATTEMPTS = 3;

    /** All calls wait during a repair. A replacement takes longer, but the node serves requests during most of it. */
    private static final long MAX_QUICK_REPAIR_BYTES = 1L << 30;

    /** Does some work and reopens the database, which clears the error of a compaction. */
    public interface DatabaseReopener {
        /** Returns false if the database cannot be taken out of use at the moment. */
        boolean reopenAfter(OfflineWork work) throws IOException, RocksDBException;
    }

    private final RepairableDatabase rocks;
    private final FreeSpaceGuard freeSpace;
    private final DirectoryLossSignal loss;
    private final DatabaseReopener reopener;
    private final TableScrubber scrubber;
    private final BackgroundCheck thread;
    private final DatabaseRepair repair;
    private final DamageLedger ledger;
    private final DamageMarker marker;
    private final DamageMarker postponedMarker;
    private final Map<String, Integer> failedAttempts = new HashMap<>();

    /** How often a reported file was intact at a second read. */
    private final Map<String, Integer> falseAlarms = new HashMap<>();

    private BooleanSupplier isReadOnly = () -> false;
    private volatile boolean hasRejectedWrite;

    public DamagedTables(
            Path directory,
            RepairableDatabase rocks,
            FreeSpaceGuard freeSpace,
            DirectoryLossSignal loss,
            StorageEngine engine,
            LossFence fence,
            DatabaseReopener reopener) {
        this.repair = new DatabaseRepair(rocks, engine, fence);
        this.rocks = rocks;
        this.freeSpace = freeSpace;
        this.loss = loss;
        this.reopener = reopener;
        this.scrubber = new TableScrubber(rocks);
        this.thread =
                new BackgroundCheck("whorl-storage-scrub-" + directory.getFileName(), CHECK_INTERVAL, this::check);
        this.ledger = new DamageLedger(fence, thread::wake);
        this.marker = new DamageMarker(rocks.database());
        this.postponedMarker = DamageMarker.postponed(rocks.database());
    }

    /** @param isReadOnly returns true if RocksDB has run out of space, and has not resumed since */
    public void start(BooleanSupplier isReadOnly) {
        this.isReadOnly = isReadOnly;
        boolean isScrubOverdue = scrubber.isOverdue(Instant.now());
        marker.table().ifPresent(ledger.pending::add);
        postponedMarker.table().ifPresent(ledger.pending::add);
        rocks.unopenableTables().forEach(this::reportUnopenable);
        thread.start();
        if (isScrubOverdue || isRepairPending()) {
            thread.wake();
        }
    }

    /** Cancels a running repair. Damage that has stopped the node is examined first, or it would stop the next start too. */
    public void stop() {
        repair.cancel();
        thread.stop();
        for (String name : ledger.pending) {
            try {
                Optional<LiveFileMetaData> table = loss.failure() == null ? rocks.table(name) : Optional.empty();
                if (table.isPresent() && !TableDamage.peersCanRestore(table.get())) {
                    TableDamage.find(rocks, table.get()).ifPresent(damage -> condemn(name, damage.getMessage()));
                }
            } catch (RocksDBException e) {
                LOG.debug("could not examine {}", name, e);
            }
        }
    }

    /** Takes note of any error. Returns true if its cause is damage whose repair will be tried. */
    public boolean report(RocksDBException error) {
        Optional<String> name = TableDamage.tableOf(error, rocks);
        name.filter(table -> ReadErrors.isFailedRead(error)).ifPresent(ledger.unreadable::add);
        return name.isPresent() && report(name.get(), error.getMessage());
    }

    private void reportUnopenable(String name) {
        report(name, "the filter, index or footer of " + rocks.database().resolve(name) + " cannot be read");
    }

    private boolean report(String name, String damage) {
        if (ledger.beyondRepair.contains(name)) {
            return false;
        }
        if (!ledger.postponed.containsKey(name) && ledger.pending.add(name)) {
            LOG.warn("A table file is damaged: {}. Check the disk", damage);
            thread.wake();
        }
        return true;
    }

    public boolean isRepairPending() {
        return !ledger.pending.isEmpty();
    }

    public LossConsent ledger() {
        return ledger;
    }

    /** Examines the postponed files again, which reopens the database. Called when damage has made RocksDB reject a write. */
    public void onWriteRejected() {
        hasRejectedWrite = true;
        List<String> repairable = ledger.postponed.keySet().stream()
                .filter(name -> !ledger.beyondRepair.contains(name))
                .toList();
        if (ledger.pending.addAll(repairable)) {
            thread.wake();
        }
    }

    /** Returns what an operator can do about a damaged file that stays in the database. */
    public Optional<String> obstacle() {
        return Stream.concat(ledger.beyondRepair.stream(), ledger.postponed.keySet().stream())
                .findFirst()
                .map(name -> rocks.database().resolve(name)
                        + " is damaged, so the database cannot be compacted. Start any member that is down. If no member"
                        + " has the data, stop the node and put an intact copy of the file back, or accept the loss (acceptLoss)."
                        + " A repair needs space for a copy of the database");
    }

    /** Repairs the reported files, or else verifies those that are due. */
    public void check() {
        if (loss.failure() == null) {
            rocks.unopenableTables().forEach(this::reportUnopenable);
        }
        // A compaction can replace a file whose damage comes and goes.
        ledger.beyondRepair.removeIf(name -> Files.notExists(rocks.database().resolve(name)));
        ledger.postponed.forEach((name, replicas) -> {
            if (loss.failure() == null && !ledger.beyondRepair.contains(name) && mayRepair(name, replicas)) {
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
            scrubber.scrub(Instant.now(), this::report);
            reopenIfReadOnly();
        }
    }

    /** RocksDB does not always resume after a file was cut short for lack of space, and its Java binding cannot make it. */
    private void reopenIfReadOnly() {
        try {
            boolean hasSpace = hasSpaceToReopen(freeSpace.budget().tableBytes());
            if (hasSpace && isReadOnly.getAsBoolean() && reopener.reopenAfter(() -> {})) {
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
            boolean isIoError = e.getStatus() != null && e.getStatus().getCode() == Status.Code.IOError;
            if (isIoError && mayRetry(name, e)) {
                return false;
            }
            if (isIoError && !TableFile.isCorruption(e)) {
                giveUp(name, e.getMessage());
            } else {
                condemn(name, e.getMessage());
            }
        } catch (CancellationException e) {
            return false;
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
        LiveFileMetaData table = rocks.table(name).orElse(null);
        if (table == null) {
            // A compaction or the repair of another file has replaced it.
            return reopener.reopenAfter(() -> forget(name));
        }
        Optional<RocksDBException> damage = TableDamage.find(rocks, table);
        if (damage.isEmpty()) {
            return hasSpaceToReopen(0) && reopenForIntactFile(name);
        }
        if (!TableDamage.peersCanRestore(table)) {
            condemn(name, damage.get().getMessage());
            return true;
        }
        postponedMarker.write(name);
        if (ledger.unreadable.contains(name) || ReadErrors.isFailedRead(damage.get())) {
            ledger.unreadable.add(name);
            preferReplacement(name, "many reads of a bad sector, each of which can last seconds");
        }
        List<ReplicaId> replicas = ledger.isLeftUnexamined(name)
                ? ledger.postponed.getOrDefault(name, List.of())
                : repair.affectedReplicas(table);
        ledger.postponed.put(name, replicas);
        Predicate<ReplicaId> mayLose = ledger.mayLose();
        if (mayRepair(name, replicas)) {
            return reopener.reopenAfter(
                    () -> replaceDatabase(name, RocksNames.spaceOf(table).orElseThrow(), mayLose));
        }
        // A database with a damaged index may not open again, so it stays open as long as it accepts writes.
        return !hasRejectedWrite || (hasSpaceToReopen(0) && reopener.reopenAfter(() -> hasRejectedWrite = false));
    }

    /** Asks for the node's replacement if the repair is costly. */
    private boolean mayRepair(String name, List<ReplicaId> replicas) {
        Optional<Space> space = rocks.table(name).flatMap(RocksNames::spaceOf);
        if (space.isEmpty()) {
            return true;
        }
        long bytes =
                rocks.db().getColumnFamilyMetaData(rocks.family(space.get())).size();
        // The clone has a copy of the log, and its recovery writes that once more.
        long requiredBytes = bytes + 2 * logBytes();
        boolean isCostly = bytes > MAX_QUICK_REPAIR_BYTES || !freeSpace.hasSpaceFor(requiredBytes);
        if (isCostly) {
            preferReplacement(name, "a copy of " + requiredBytes + " bytes");
        }
        boolean prefersReplacement = isCostly || marker.names(name) || ledger.unreadable.contains(name);
        return !(prefersReplacement && ledger.awaitsReplacement())
                && ledger.coversAll(replicas)
                && freeSpace.admitsPurge(requiredBytes);
    }

    private void preferReplacement(String name, String cost) {
        if (marker.table().isEmpty()) {
            LOG.warn("Repairing {} takes {}, so the node replaces itself if it can", rocks.database(), cost);
            marker.write(name);
        }
    }

    private long logBytes() {
        File[] logs = rocks.database().toFile().listFiles((parent, name) -> name.endsWith(".log"));
        return Stream.ofNullable(logs)
                .flatMap(Arrays::stream)
                .mapToLong(File::length)
                .sum();
    }

    private void replaceDatabase(String name, Space space, Predicate<ReplicaId> mayLose)
            throws IOException, RocksDBException {
        ledger.postponed.put(name, repair.run(space, mayLose));
        if (Files.notExists(rocks.database().resolve(name))) {
            forget(name);
        }
    }

    /** Compactions resume when the database is reopened, unless another file has a marker. */
    private void forget(String name) {
        hasRejectedWrite = false;
        ledger.unreadable.remove(name);
        ledger.postponed.remove(name);
        ledger.postponed.keySet().stream().findAny().ifPresentOrElse(postponedMarker::write, postponedMarker::delete);
        if (marker.names(name)) {
            marker.delete();
        }
    }

    private boolean reopenForIntactFile(String name) throws IOException, RocksDBException {
        if (falseAlarms.getOrDefault(name, 0) == MAX_FAILED_ATTEMPTS) {
            condemn(name, "its damage keeps returning, so the disk or the memory is unreliable");
            return true;
        }
        boolean reopened = reopener.reopenAfter(() -> forget(name));
        falseAlarms.merge(name, reopened ? 1 : 0, Integer::sum);
        return reopened;
    }

    /** Reopening the database flushes its memtables. */
    private boolean hasSpaceToReopen(long otherBytes) throws RocksDBException {
        return freeSpace.admitsPurge(otherBytes + rocks.unflushedBytes());
    }

    private void condemn(String name, String reason) {
        marker.write(name, reason);
        ledger.beyondRepair.add(name);
    }

    /** Ends the attempts until the next start. */
    private void giveUp(String name, String reason) {
        if (Files.notExists(rocks.database().resolve(name))) {
            return; // A compaction has replaced the file.
        }
        ledger.beyondRepair.add(name);
        LOG.error(
                "{} cannot be repaired: {}. {}", rocks.database().resolve(name), reason, StorageException.REPLACE_NODE);
    }
}
