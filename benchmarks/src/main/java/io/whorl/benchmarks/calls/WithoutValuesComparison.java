package io.whorl.benchmarks.calls;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.benchmarks.many.ManyKeysBenchmark;
import io.whorl.benchmarks.many.PairedComparison;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Compares {@code containsKey} with {@code get}, and {@code keys()} with {@code stream()}, on incompressible values of
 * 100 KB. It does so on a bucket that is smaller than a node's block cache, and on one that is larger.
 */
final class WithoutValuesComparison implements CallComparison {
    private static final int VALUE_BYTES = 100_000;
    private static final int FEW_KEYS = 300;
    private static final int MANY_KEYS = 2_000;
    private static final int CALLERS = 16;
    private static final int GETS = 2_000;

    /** How many times more calls the variant without values makes, so that the rounds take about equally long. */
    private static final int REPEATS = 10;

    @Override
    public String name() {
        return "withoutValues";
    }

    @Override
    public void run(List<Whorl> nodes, PairedComparison comparison) throws InterruptedException {
        for (int keys : new int[] {FEW_KEYS, MANY_KEYS}) {
            Bucket<Long, byte[]> bucket = nodes.get(0).bucket("large-" + keys, Codec.int64(), Codec.bytes());
            Random random = new Random(keys);
            byte[] value = new byte[VALUE_BYTES];
            for (long key = 0; key < keys; key++) {
                random.nextBytes(value);
                bucket.put(key, value);
            }
            compareReads(bucket, keys, comparison);
            compareScans(bucket, keys, comparison);
        }
    }

    private static void compareReads(Bucket<Long, byte[]> bucket, int keys, PairedComparison comparison)
            throws InterruptedException {
        List<Long> checks = LongStream.range(0, REPEATS * GETS)
                .mapToObj(call -> call % keys)
                .toList();
        comparison.compare(
                keys + " keys: containsKey",
                checks.size(),
                () -> ManyKeysBenchmark.runInThreads(CALLERS, checks, bucket::containsKey),
                "get",
                GETS,
                () -> ManyKeysBenchmark.runInThreads(CALLERS, checks.subList(0, GETS), bucket::get));
    }

    private static void compareScans(Bucket<Long, byte[]> bucket, int keys, PairedComparison comparison)
            throws InterruptedException {
        comparison.compare(
                keys + " keys: keys()",
                REPEATS * keys,
                () -> IntStream.range(0, REPEATS)
                        .forEach(scan -> drain(bucket.scan().keys(), keys)),
                "stream()",
                keys,
                () -> drain(bucket.scan().stream(), keys));
    }

    private static void drain(Stream<?> scan, int keys) {
        long found = scan.count();
        if (found != keys) {
            throw new IllegalStateException("the scan returned " + found + " keys instead of " + keys);
        }
    }
}
