package io.whorl.benchmarks.footprint;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The slowest put of a burst of new keys by 16 callers, and how often RocksDB has slowed writers down or stopped them meanwhile.
 *
 * <p>Arguments: how many puts, and how many random bytes each has.
 */
public final class Burst {

    private static final int NODES = 3;
    private static final int CALLERS = 16;
    private static final int WARM_UP = 20_000;

    private Burst() {}

    /** Measures. */
    public static void main(String[] arguments) throws Exception {
        int puts = Integer.parseInt(arguments[0]);
        int bytes = Integer.parseInt(arguments[1]);
        try (Members members = Members.start(NODES, true)) {
            Bucket<byte[], byte[]> bucket = members.node(0).bucket("burst", Codec.bytes(), Codec.bytes());
            put(bucket, WARM_UP, 1);
            long began = System.nanoTime();
            long[] nanos = put(bucket, puts, bytes);
            double seconds = (System.nanoTime() - began) / 1e9;
            members.stop();
            Arrays.sort(nanos);
            System.out.printf(
                    Locale.ROOT,
                    "%,.0f puts/s, p99 %.0f ms, the slowest %.0f ms; slowed down %d times, stopped %d times%n",
                    puts / seconds,
                    nanos[puts / 100 * 99] / 1e6,
                    nanos[puts - 1] / 1e6,
                    logged(members, "Stalling writes"),
                    logged(members, "Stopping writes"));
        }
    }

    /** How long each took. */
    private static long[] put(Bucket<byte[], byte[]> bucket, int puts, int bytes) throws Exception {
        long[] nanos = new long[puts];
        AtomicInteger next = new AtomicInteger();
        Callable<Void> caller = () -> {
            SplittableRandom random = new SplittableRandom();
            byte[] key = new byte[2 * Long.BYTES];
            byte[] value = new byte[bytes];
            for (int i = next.getAndIncrement(); i < puts; i = next.getAndIncrement()) {
                random.nextBytes(key);
                random.nextBytes(value);
                long began = System.nanoTime();
                bucket.put(key, value);
                nanos[i] = System.nanoTime() - began;
            }
            return null;
        };
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try {
            for (Future<Void> end : callers.invokeAll(Collections.nCopies(CALLERS, caller))) {
                end.get();
            }
        } finally {
            callers.shutdown();
        }
        return nanos;
    }

    private static long logged(Members members, String words) throws IOException {
        long times = 0;
        for (int i = 0; i < NODES; i++) {
            try (Stream<String> lines = Files.lines(members.directory(i).resolve("rocks/LOG"))) {
                times += lines.filter(line -> line.contains(words)).count();
            }
        }
        return times;
    }
}
