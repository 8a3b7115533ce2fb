package io.whorl.benchmarks.outgrown;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.internal.NodeMemory;
import io.whorl.storage.RocksOptions;
import io.whorl.storage.RocksStorageEngine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Compares random gets on a RocksDB engine with 40 million keys to those on one with 2 million, in the same memory
 * budget. The engines take short turns on one thread. The suite prints that thread's CPU time per get, and how many
 * blocks a get reads from files because the block cache lacks them. It does so for keys that exist, and for absent keys,
 * which every put of a new key looks up.
 *
 * <p>The files are read into the operating system's cache first. Otherwise the ratio would mostly show that the small
 * directory is in that cache and the large one is not. On Linux, the suite prints the bytes that still came from the
 * device.
 *
 * <p>The arguments are the folder for the data, by default {@code target/outgrown}, followed by the memory budgets in
 * MiB, by default 64 and 256. The data has about 4 GB, and stays in the folder for the next run.
 */
public final class OutgrownBenchmark {
    private static final int FEW_KEYS = 2_000_000;
    private static final int MANY_KEYS = 40_000_000;
    private static final int GETS_PER_TURN = 2_000;
    private static final int WARM_UP_TURNS = 30;
    private static final int TURNS = 21;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private OutgrownBenchmark() {}

    public static void main(String[] arguments) throws IOException, RocksDBException {
        Path folder = Files.createDirectories(Path.of(arguments.length == 0 ? "target/outgrown" : arguments[0]));
        List<String> budgets =
                arguments.length > 1 ? Arrays.asList(arguments).subList(1, arguments.length) : List.of("64", "256");
        FilledDirectory few = new FilledDirectory(folder.resolve("few"), FEW_KEYS);
        FilledDirectory many = new FilledDirectory(folder.resolve("many"), MANY_KEYS);
        few.fill();
        many.fill();
        for (String budget : budgets) {
            many.preload();
            few.preload();
            compare(few, many, Integer.parseInt(budget), folder.resolve("counters"));
        }
    }

    private static void compare(FilledDirectory few, FilledDirectory many, int budgetMib, Path scratch)
            throws RocksDBException {
        // RocksDB counts per thread, across databases. An empty database gives access to this thread's counters.
        try (StorageEngine small = open(few, budgetMib);
                StorageEngine large = open(many, budgetMib);
                RocksDB counters = RocksDB.open(scratch.toString())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            for (boolean present : new boolean[] {true, false}) {
                System.out.printf(Locale.ROOT, "budget %d MiB, %s keys%n", budgetMib, present ? "existing" : "absent");
                takeTurns(
                        new RandomGets(few, small, present, counters.getPerfContext()),
                        new RandomGets(many, large, present, counters.getPerfContext()));
            }
        }
    }

    private static StorageEngine open(FilledDirectory directory, int budgetMib) {
        NodeMemory memory = new NodeMemory((long) budgetMib << 20, 1);
        return RocksStorageEngine.open(directory.path(), memory.limit(RocksOptions.defaults()), memory.rocks());
    }

    private static void takeTurns(RandomGets few, RandomGets many) {
        List<Double> ratios = new ArrayList<>();
        for (int turn = -WARM_UP_TURNS; turn < TURNS; turn++) {
            boolean fewFirst = turn % 2 == 0;
            double first = (fewFirst ? few : many).takeTurn(turn >= 0);
            double second = (fewFirst ? many : few).takeTurn(turn >= 0);
            if (turn >= 0) {
                ratios.add(fewFirst ? second / first : first / second);
            }
        }
        ratios.sort(null);
        few.print();
        many.print();
        System.out.printf(
                Locale.ROOT,
                "  ratio of CPU time %.2f (%.2f to %.2f)%n",
                ratios.get(TURNS / 2),
                ratios.get(0),
                ratios.get(TURNS - 1));
    }

    /** Returns the bytes that this thread has read from storage devices, or 0 if the system does not report them. */
    private static long deviceBytesRead() {
        try {
            return Files.readAllLines(Path.of("/proc/thread-self/io")).stream()
                    .filter(line -> line.startsWith("read_bytes: "))
                    .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                    .sum();
        } catch (IOException e) {
            return 0;
        }
    }

    /** Reads random keys from one engine, and sums up the cost. */
    private static final class RandomGets {
        private final FilledDirectory directory;
        private final StorageEngine engine;
        private final boolean present;
        private final PerfContext counters;
        private final SplittableRandom random = new SplittableRandom(1);
        private double gets;
        private long cpuNanos;
        private long deviceBytes;
        private long blocks;
        private long indexBlocks;
        private long filterBlocks;
        private long bytes;
        private long filterChecks;

        RandomGets(FilledDirectory directory, StorageEngine engine, boolean present, PerfContext counters) {
            this.directory = directory;
            this.engine = engine;
            this.present = present;
            this.counters = counters;
        }

        /** Returns the CPU time of the turn in nanoseconds. */
        long takeTurn(boolean measured) {
            List<byte[]> keys = random.ints(GETS_PER_TURN, 0, directory.keys())
                    .mapToObj(index -> present ? directory.key(index) : directory.absentKey(index))
                    .toList();
            counters.reset();
            long deviceBytesBefore = deviceBytesRead();
            long start = THREADS.getCurrentThreadCpuTime();
            for (byte[] key : keys) {
                if ((engine.get(Space.RECORDS, key) != null) != present) {
                    throw new IllegalStateException(directory.path() + " has other keys than expected; delete it");
                }
            }
            long nanos = THREADS.getCurrentThreadCpuTime() - start;
            if (measured) {
                gets += keys.size();
                cpuNanos += nanos;
                deviceBytes += deviceBytesRead() - deviceBytesBefore;
                blocks += counters.getBlockReadCount();
                indexBlocks += counters.getIndexBlockReadCount();
                filterBlocks += counters.getFilterBlockReadCount();
                bytes += counters.getBlockReadByte();
                filterChecks += counters.getBloomSstHitCount() + counters.getBloomSstMissCount();
            }
            return nanos;
        }

        void print() {
            System.out.printf(
                    Locale.ROOT,
                    "  %,11d keys: %5.1f us of CPU, %.1f filters checked; read %.2f data, %.2f index and %.2f filter"
                            + " blocks, %,.0f bytes, %,.0f from the device%n",
                    directory.keys(),
                    cpuNanos / gets / 1e3,
                    filterChecks / gets,
                    (blocks - indexBlocks - filterBlocks) / gets,
                    indexBlocks / gets,
                    filterBlocks / gets,
                    bytes / gets,
                    deviceBytes / gets);
        }
    }
}
