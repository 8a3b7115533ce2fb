package io.whorl.testkit.simulation.faults;

import io.whorl.core.spi.Space;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.SimulationOptions;
import io.whorl.testkit.simulation.checks.StoredLayout;
import io.whorl.testkit.simulation.world.DiskFaultState;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedDisk.SimulatedDiskImage;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.Consumer;

/**
 * Injects disk faults, including the loss of synced data.
 *
 * <p>A lost disk is a host that never returns and that no operator removes. Enough hosts always remain for every
 * bucket's quorums. Unless the run permits it, a fault never destroys the last copy of an acknowledged write if that
 * loss would be excused; see {@code LossTracker}.
 */
final class DiskFaults {
    private static final long MAX_LONG_OUTAGE_NANOS = 40 * Kernel.SECOND;
    private static final long MAX_SHORT_OUTAGE_NANOS = 5 * Kernel.SECOND;
    private static final long MIN_OUTAGE_NANOS = 20 * Kernel.MILLI;
    private static final long IMAGE_INTERVAL_NANOS = 12 * Kernel.SECOND;

    private final Kernel kernel;
    private final HostRegistry hostRegistry;
    private final LossPolicy losses;
    private final SimulationOptions options;
    private final Consumer<FaultClass> faultCounter;
    private final SimulatedDiskImage[] images;
    /** The image of each disk at the start of the fault phase. */
    private final SimulatedDiskImage[] firstImages;

    private boolean active;

    /**
     * @param options determines how many hosts may be lost, and how long outages last
     * @param faultCounter is notified of each fault that occurs some time after it was scheduled
     */
    DiskFaults(
            Kernel kernel,
            HostRegistry hostRegistry,
            LossPolicy losses,
            SimulationOptions options,
            Consumer<FaultClass> faultCounter) {
        this.kernel = kernel;
        this.hostRegistry = hostRegistry;
        this.losses = losses;
        this.options = options;
        this.faultCounter = faultCounter;
        this.images = new SimulatedDiskImage[hostRegistry.all().size()];
        this.firstImages = new SimulatedDiskImage[images.length];
    }

    /** Starts the fault phase, during which images of the disks are taken for later rollbacks. */
    void begin(SplitMixRandom random) {
        active = true;
        for (SimulatedHost host : hostRegistry.all()) {
            host.onDiskFault(stopped -> {
                if (stopped.process().hadDiskError()) {
                    faultCounter.accept(FaultClass.IO_ERROR);
                    if (random.chance(0.5)) {
                        // The operating system has discarded the data that it could not write.
                        stopped.loseUnsynced(random, false);
                    }
                }
                // Restart even after the fault phase: the node may hit the error just before the healing, and stop
                // after it.
                kernel.after(outageNanos(random), stopped::startIfDown);
            });
            takeImages(host, random);
            firstImages[host.index()] = images[host.index()];
        }
    }

    private void takeImages(SimulatedHost host, SplitMixRandom random) {
        if (active) {
            images[host.index()] = host.disk().image();
            kernel.after(random.exponential(IMAGE_INTERVAL_NANOS), () -> takeImages(host, random));
        }
    }

    /** Restarts a host's node after a random delay, which is usually short. */
    void startLater(SimulatedHost host, SplitMixRandom random) {
        kernel.after(outageNanos(random), () -> {
            if (active) {
                host.startIfDown();
            }
        });
    }

    private long outageNanos(SplitMixRandom random) {
        return random.between(
                MIN_OUTAGE_NANOS,
                random.chance(options.longOutageFraction()) ? MAX_LONG_OUTAGE_NANOS : MAX_SHORT_OUTAGE_NANOS);
    }

    boolean slowDown(SplitMixRandom random) {
        random.pick(hostRegistry.inService())
                .disk()
                .faults()
                .slowUntil(kernel.now() + random.between(Kernel.SECOND, 20 * Kernel.SECOND));
        return true;
    }

    boolean fill(SplitMixRandom random) {
        random.pick(hostRegistry.inService())
                .disk()
                .faults()
                .fullUntil(kernel.now() + random.between(Kernel.SECOND, 20 * Kernel.SECOND));
        return true;
    }

    /** Schedules an I/O error. It is counted once a node has hit it and stopped. */
    boolean injectError(SplitMixRandom random) {
        DiskFaultState faults = random.pick(hostRegistry.inService()).disk().faults();
        if (random.chance(0.5)) {
            faults.failNextStep();
        } else {
            faults.failNextSync();
        }
        return true;
    }

    boolean tearBatch(SplitMixRandom random) {
        List<SimulatedHost> writing = hostRegistry.all().stream()
                .filter(host -> host.isRunning() && host.disk().unsynced() > 0)
                .toList();
        if (writing.isEmpty()) {
            return false;
        }
        SimulatedHost host = random.pick(writing);
        host.crash(false, random);
        boolean torn = host.loseUnsynced(random, true);
        startLater(host, random);
        return torn;
    }

    /**
     * Replaces a disk with an earlier image, but only if all other nodes can detect the rollback. Otherwise a voter
     * might forget a Paxos promise and still find a majority, which the protocol cannot prevent.
     */
    boolean rollBack(SplitMixRandom random) {
        SimulatedHost host = random.pick(hostRegistry.inService());
        if (host.isDead() || hostRegistry.surviving().size() < 2) {
            return false;
        }
        if (host.isRunning()) {
            host.crash(false, random);
        }
        // In the meantime the other nodes notice the crash, and store the disk position that the node last reported.
        kernel.after(random.between(Kernel.SECOND, MAX_SHORT_OUTAGE_NANOS), () -> {
            SimulatedDiskImage latest = images[host.index()];
            SimulatedDiskImage image = isRollbackDetectable(host, latest) ? latest : firstImages[host.index()];
            boolean anotherRolledBack = hostRegistry.all().stream().anyMatch(SimulatedHost::isRolledBack);
            if (active
                    && !anotherRolledBack
                    && !host.isRunning()
                    && !host.isDead()
                    && isRollbackDetectable(host, image)) {
                faultCounter.accept(FaultClass.ROLLED_BACK_DISK);
                host.rollBackDisk(
                        image,
                        () -> kernel.after(
                                random.between(MIN_OUTAGE_NANOS, MAX_SHORT_OUTAGE_NANOS), host::startIfDown));
            }
            host.startIfDown();
        });
        return true;
    }

    private boolean isRollbackDetectable(SimulatedHost host, SimulatedDiskImage image) {
        return host.id() != null
                && hostRegistry.surviving().stream()
                        .filter(other -> other != host)
                        .map(SimulatedHost::disk)
                        .allMatch(disk -> disk.isSynced(Space.META, StoredLayout.DISK_POSITIONS_KEY)
                                && StoredLayout.reportedPosition(
                                                disk.get(Space.META, StoredLayout.DISK_POSITIONS_KEY), host.id())
                                        > image.batchCount());
    }

    boolean loseDisk(SplitMixRandom random) {
        SimulatedHost host = random.pick(hostRegistry.inService());
        boolean noSpareLeft =
                hostRegistry.inService().stream().filter(SimulatedHost::isDead).count() >= options.spareNodes();
        if (host.isDead()
                || noSpareLeft
                || !losses.mayLoseDisk(host)
                || !hostRegistry.keepsVoterMajority(host, losses.agreedState())) {
            return false;
        }
        host.destroy();
        return true;
    }

    /** Flips one bit of a stored record, dot log entry, checkpoint or hint. */
    boolean flipBit(SplitMixRandom random) {
        SimulatedHost host = random.pick(hostRegistry.inService());
        Space space = random.pick(List.of(Space.RECORDS, Space.RECORDS, Space.DOTS, Space.META, Space.HINTS));
        NavigableMap<byte[], byte[]> entries = host.disk().range(space, new byte[0], null);
        List<byte[]> keys = new ArrayList<>();
        entries.forEach((key, value) -> {
            if (value.length > 0 && (space != Space.META || StoredLayout.isCopyOfCheckpoint(key))) {
                keys.add(key);
            }
        });
        if (host.isDead() || keys.isEmpty() || !losses.mayCorrupt(host)) {
            return false;
        }
        byte[] key = random.pick(keys);
        host.disk().flip(space, key, random.below(entries.get(key).length * Byte.SIZE));
        losses.onCorruption(host, space, Arrays.copyOf(key, key.length));
        return true;
    }

    /**
     * Heals all disks except the lost ones.
     *
     * @param mayLose true if further hosts may be permanently lost, so that only a minimal set of nodes remains
     */
    void heal(boolean mayLose, SplitMixRandom random) {
        active = false;
        boolean loseAllSpares = random.chance(0.5);
        for (int tries = 0; mayLose && tries < 2 * hostRegistry.all().size(); tries++) {
            boolean noneLost = hostRegistry.hasNoLostHosts();
            if ((loseAllSpares || noneLost) && loseDisk(random)) {
                faultCounter.accept(FaultClass.LOST_DISK);
            }
        }
        hostRegistry.all().forEach(host -> host.disk().faults().clear());
    }
}
