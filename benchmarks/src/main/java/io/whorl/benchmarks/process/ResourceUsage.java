package io.whorl.benchmarks.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a process has used. All components but the first come from Linux's {@code /proc}, and are 0 on other systems.
 *
 * @param cpuMillis the CPU time of all threads
 * @param compilerMillis the part of that time that the JIT compiler used
 * @param compactionMillis the part of that time that RocksDB's flushes and compactions used
 * @param writtenBytes the bytes written to files, including those that were deleted before they reached the device
 */
public record ResourceUsage(long cpuMillis, long compilerMillis, long compactionMillis, long writtenBytes) {
    /** No usage. */
    public static final ResourceUsage NONE = new ResourceUsage(0, 0, 0, 0);

    /** Linux reports times to programs in hundredths of a second. */
    private static final long MILLIS_PER_TICK = 10;

    /** The position of the user time among the fields after the thread's name; the system time follows it. */
    private static final int USER_TIME_FIELD = 11;

    /** The position of the number of time slices in a thread's {@code schedstat}. */
    private static final int TIME_SLICES_FIELD = 2;

    /** Linux truncates the names of threads. */
    private static final String COMPILER_NAME = " CompilerThre";

    /** Returns what a running process has used since it started. */
    public static ResourceUsage of(ProcessHandle process) throws IOException {
        long cpuMillis = cpuMillis(process);
        Path proc = Path.of("/proc", String.valueOf(process.pid()));
        if (!Files.exists(proc.resolve("io"))) {
            return new ResourceUsage(cpuMillis, 0, 0, 0);
        }
        List<String> threads;
        try (Stream<Path> tasks = Files.list(proc.resolve("task"))) {
            threads = tasks.map(task -> readThread(task, "stat")).toList();
        }
        long writtenBytes = Files.readAllLines(proc.resolve("io")).stream()
                .filter(line -> line.startsWith("write_bytes:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
        return new ResourceUsage(
                cpuMillis, threadMillis(threads, COMPILER_NAME), threadMillis(threads, "(rocksdb:"), writtenBytes);
    }

    static long cpuMillis(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
    }

    static long wakeUps(long pid) throws IOException {
        Path threads = Path.of("/proc", String.valueOf(pid), "task");
        if (!Files.exists(threads)) {
            return 0;
        }
        try (Stream<Path> tasks = Files.list(threads)) {
            return tasks.filter(task -> !readThread(task, "comm").contains(COMPILER_NAME))
                    .map(task -> readThread(task, "schedstat").strip().split(" "))
                    .filter(fields -> fields.length > TIME_SLICES_FIELD)
                    .mapToLong(fields -> Long.parseLong(fields[TIME_SLICES_FIELD]))
                    .sum();
        }
    }

    private static String readThread(Path task, String file) {
        try {
            return Files.readString(task.resolve(file));
        } catch (IOException exited) {
            return "";
        }
    }

    /** Returns the CPU time in those lines of {@code /proc/PID/task/TID/stat} that contain a part of a name. */
    static long threadMillis(List<String> threads, String namePart) {
        long ticks = 0;
        for (String thread : threads) {
            if (thread.contains(namePart)) {
                String[] fields = thread.substring(thread.lastIndexOf(')') + 2).split(" ");
                ticks += Long.parseLong(fields[USER_TIME_FIELD]) + Long.parseLong(fields[USER_TIME_FIELD + 1]);
            }
        }
        return ticks * MILLIS_PER_TICK;
    }

    /** Returns the CPU time without that of the JIT compiler, which a process that has run for long does not need. */
    public long workMillis() {
        return cpuMillis - compilerMillis;
    }

    /** Returns the fraction of the CPU time that the JIT compiler used. */
    public double compilerShare() {
        return (double) compilerMillis / Math.max(1, cpuMillis);
    }

    /** Returns the usage since an earlier snapshot. */
    public ResourceUsage since(ResourceUsage earlier) {
        return new ResourceUsage(
                cpuMillis - earlier.cpuMillis,
                compilerMillis - earlier.compilerMillis,
                compactionMillis - earlier.compactionMillis,
                writtenBytes - earlier.writtenBytes);
    }

    /** Returns the sum of two usages. */
    public ResourceUsage plus(ResourceUsage other) {
        return new ResourceUsage(
                cpuMillis + other.cpuMillis,
                compilerMillis + other.compilerMillis,
                compactionMillis + other.compactionMillis,
                writtenBytes + other.writtenBytes);
    }
}
