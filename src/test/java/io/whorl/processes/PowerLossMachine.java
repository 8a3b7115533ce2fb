package io.whorl.processes;

import io.whorl.support.ReservedPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A simulated machine that runs a whole cluster in one process and can lose power. */
final class PowerLossMachine implements RequestTargets, AutoCloseable {
    private static final int NODES = 3;
    private static final long SMALL_BUFFER = 64 << 10;
    private static final long LARGE_BUFFER = 8 << 20;

    /** Selects whether RocksDB flushes tables under a test's load. A flush makes writes durable without a log sync. */
    enum Flushes {
        /** Every second start has a small buffer, so that RocksDB flushes tables and switches logs within a second. */
        EVERY_SECOND_START,
        /** The buffer holds the whole load, so a write survives only if its log was synced. */
        NEVER
    }

    private final Path directory;
    private final ReservedPorts ports = new ReservedPorts(NODES);
    private final SplittableRandom random;
    private final Flushes flushes;
    private final byte[][] marks = new byte[NODES][0];
    private Path disk;
    private int starts;
    private long droppedBytes;
    private int tornLogs;
    private volatile ChildProcess process;

    PowerLossMachine(Path directory, SplittableRandom random, Flushes flushes) {
        this.directory = directory;
        this.random = random;
        this.flushes = flushes;
        this.disk = directory.resolve("disk-0");
    }

    /** Starts the process from the current disk, and waits until all nodes are ready. */
    void start() throws IOException {
        launch();
        process.expect("ready");
    }

    /** Starts the process without waiting. */
    void launch() throws IOException {
        Files.createDirectories(disk);
        for (int i = 0; i < NODES; i++) {
            Path mark = disk.resolve("node-" + i).resolve("DURABLE");
            marks[i] = Files.exists(mark) ? Files.readAllBytes(mark) : new byte[0];
        }
        long buffer = flushes == Flushes.EVERY_SECOND_START && starts % 2 == 0 ? SMALL_BUFFER : LARGE_BUFFER;
        starts++;
        process = ChildProcess.start(
                List.of(),
                PowerLossProcess.class,
                disk.toString(),
                Long.toString(buffer),
                Integer.toString(ports.port(0)),
                Integer.toString(ports.port(1)),
                Integer.toString(ports.port(2)));
    }

    /** Makes every later sync report success without syncing. */
    void skipSyncs() throws IOException {
        for (int i = 0; i < NODES; i++) {
            marks[i] = Files.readAllBytes(disk.resolve("node-" + i).resolve("DURABLE"));
        }
        process.send("lie");
        process.expect("did lie");
    }

    /** Simulates a power loss: kills the process and replaces the disk with a {@link DiskImage}. */
    void losePower(DiskImage.SurvivingData survival) throws IOException, InterruptedException {
        // SIGSTOP is not enough: threads keep running briefly after that signal, while the files are being copied.
        process.kill();
        Path next = directory.resolve("disk-" + starts);
        DiskImage image = new DiskImage(next, random, survival);
        for (int i = 0; i < NODES; i++) {
            image.copy(disk.resolve("node-" + i), disk.resolve("synced-" + i), marks[i]);
        }
        delete(disk);
        disk = next;
        droppedBytes += image.droppedBytes();
        tornLogs += image.tornLogs();
    }

    /** Returns the total number of unsynced bytes that were lost. */
    long droppedBytes() {
        return droppedBytes;
    }

    /** Returns the total number of torn logs. */
    int tornLogs() {
        return tornLogs;
    }

    /** Returns the process that runs on this machine. */
    ChildProcess process() {
        return process;
    }

    @Override
    public int size() {
        return 1;
    }

    @Override
    public Optional<ChildProcess> serving(int node) {
        return Optional.ofNullable(process).filter(running -> !running.hasExited());
    }

    @Override
    public void close() {
        ports.close();
        if (process != null) {
            try {
                process.kill();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
