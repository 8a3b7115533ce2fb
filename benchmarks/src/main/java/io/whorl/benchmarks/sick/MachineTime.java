package io.whorl.benchmarks.sick;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** The time that all processors of the machine have spent, in ticks. Both components are 0 on other systems than Linux. */
public record MachineTime(long total, long idle) {
    private static final Path STAT = Path.of("/proc/stat");

    // The fields are: user, nice, system, idle, iowait, irq, softirq and steal.
    private static final int FIELDS = 8;
    private static final int IDLE = 3;
    private static final int IO_WAIT = 4;

    public static MachineTime now() throws IOException {
        if (!Files.exists(STAT)) {
            return new MachineTime(0, 0);
        }
        long[] ticks = Arrays.stream(Files.readAllLines(STAT).get(0).split(" +"))
                .skip(1)
                .limit(FIELDS)
                .mapToLong(Long::parseLong)
                .toArray();
        return new MachineTime(Arrays.stream(ticks).sum(), ticks[IDLE] + ticks[IO_WAIT]);
    }

    /** Returns the percentage of the time for which the processors were idle, or NaN if that is unknown. */
    public double idlePercentSince(MachineTime earlier) {
        return 100.0 * (idle - earlier.idle) / (total - earlier.total);
    }
}
