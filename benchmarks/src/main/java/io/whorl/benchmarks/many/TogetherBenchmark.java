package io.whorl.benchmarks.many;

import io.whorl.Whorl;
import io.whorl.api.Batch;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Change;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.api.Counters;
import io.whorl.api.Durability;
import io.whorl.api.Registers;
import io.whorl.api.Scan;
import io.whorl.benchmarks.embedded.Members;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Batches of ten writes beside three times as many puts as batches, by one caller and by 16; then a scan of all keys beside gets of one key after the other.
 * Also changes of registers beside puts that are synced, and adds to counters beside puts, by 16 callers. Three nodes in this JVM, on RocksDB and over loopback TCP.
 *
 * <p>Arguments: keys that are scanned, default 1,000,000; pairs of rounds, default 7.
 */
public final class TogetherBenchmark {
    private static final int NODES = 3;
    private static final int VALUE = 100;
    private static final int BATCHES = 2_000;
    private static final int WRITES = 10;
    private static final int CHANGES = 1_000;
    private static final int ADDS = 10_000;
    private static final int PUTS = 3;
    private static final int MANY = 16;
    private static final int GETS = 50_000;
    private static final int AT_ONCE = 100_000;

    private TogetherBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        int keys = ManyKeysBenchmark.argument(arguments, 0, 1_000_000);
        Pairs pairs = new Pairs(ManyKeysBenchmark.argument(arguments, 1, 7));
        Path directory = Files.createTempDirectory("whorl-together");
        try (Members members = Members.start(Members.freeAddresses(NODES), directory, how -> how)) {
            Codec<CompositeKey<Long, Long>> codec = Codec.composite(Codec.int64(), Codec.sortedInt64());
            batches(pairs, members.nodes().get(0).bucket("orders", codec, Codec.bytes()));
            registers(pairs, members.nodes().get(0));
            counters(pairs, members.nodes().get(0));
            scan(pairs, members.bucket("many").get(0), keys);
        } finally {
            ManyKeysBenchmark.remove(directory);
        }
    }

    private static void batches(Pairs pairs, Bucket<CompositeKey<Long, Long>, byte[]> orders)
            throws InterruptedException {
        List<Long> parts = IntStream.range(0, BATCHES).mapToObj(Long::valueOf).toList();
        List<Long> puts =
                IntStream.range(0, PUTS * BATCHES).mapToObj(Long::valueOf).toList();
        byte[] value = new byte[VALUE];
        for (int callers : List.of(1, MANY)) {
            pairs.compare(
                    callers + " callers: batches of " + WRITES,
                    BATCHES,
                    () -> ManyKeysBenchmark.inThreads(callers, parts, part -> {
                        Batch<CompositeKey<Long, Long>, byte[]> batch = orders.batch();
                        for (long i = 0; i < WRITES; i++) {
                            batch.put(CompositeKey.of(part, i), value);
                        }
                        batch.commit();
                    }),
                    "three puts each",
                    BATCHES,
                    () -> ManyKeysBenchmark.inThreads(
                            callers, puts, part -> orders.put(CompositeKey.of(part, -1L), value)));
        }
    }

    /** Each caller changes registers that no other one changes in that round. */
    private static void registers(Pairs pairs, Whorl node) throws InterruptedException {
        node.createBucket(
                "synced", BucketOptions.builder().durability(Durability.FSYNC).build());
        Bucket<Long, byte[]> bucket = node.bucket("synced", Codec.int64(), Codec.bytes());
        Registers<Long, byte[]> registers = node.registers("registers", Codec.int64(), Codec.bytes());
        List<Long> keys = IntStream.range(0, CHANGES).mapToObj(Long::valueOf).toList();
        byte[] value = new byte[VALUE];
        Map<Long, Long> versions = new ConcurrentHashMap<>();
        pairs.compare(
                MANY + " callers: changes of registers",
                CHANGES,
                () -> ManyKeysBenchmark.inThreads(MANY, keys, key -> {
                    Long version = versions.get(key);
                    Change<byte[]> change = version == null
                            ? registers.putIfAbsent(key, value)
                            : registers.replace(key, version, value);
                    if (!change.applied()) {
                        throw new IllegalStateException("somebody else has changed register " + key);
                    }
                    versions.put(key, change.current().orElseThrow().version());
                }),
                "puts with FSYNC",
                CHANGES,
                () -> ManyKeysBenchmark.inThreads(MANY, keys, key -> bucket.put(key, value)));
    }

    private static void counters(Pairs pairs, Whorl node) throws InterruptedException {
        Counters<Long> counters = node.counters("counters", Codec.int64());
        Bucket<Long, Long> numbers = node.bucket("numbers", Codec.int64(), Codec.int64());
        List<Long> keys = IntStream.range(0, ADDS).mapToObj(Long::valueOf).toList();
        pairs.compare(
                MANY + " callers: adds to counters",
                ADDS,
                () -> ManyKeysBenchmark.inThreads(MANY, keys, key -> counters.add(key, 1)),
                "puts",
                ADDS,
                () -> ManyKeysBenchmark.inThreads(MANY, keys, key -> numbers.put(key, 1L)));
    }

    private static void scan(Pairs pairs, Bucket<byte[], byte[]> bucket, int keys) throws InterruptedException {
        Map<byte[], byte[]> some = new LinkedHashMap<>();
        for (int i = 0; i < keys; i++) {
            some.put(key(i), new byte[VALUE]);
            if (some.size() == AT_ONCE || i == keys - 1) {
                bucket.putAll(some);
                some.clear();
            }
        }
        List<Long> heaps = new ArrayList<>();
        pairs.compare(
                "stream of " + keys + " keys",
                keys,
                () -> {
                    Scan<byte[], byte[]> scan = bucket.scan();
                    int found = 0;
                    long before = heap();
                    for (Iterator<?> all = scan.stream().iterator(); all.hasNext(); all.next()) {
                        found++;
                        if (found == keys / 2) {
                            heaps.add(heap() - before);
                        }
                    }
                    if (found != keys) {
                        throw new IllegalStateException("the scan found " + found + " of " + keys + " keys");
                    }
                },
                "gets",
                GETS,
                () -> {
                    for (int i = 0; i < GETS; i++) {
                        bucket.get(key((int) (i * 7_919L % keys)));
                    }
                });
        System.out.println("KiB more in the heap half way through each scan: "
                + heaps.stream().map(more -> more >> 10).toList());
    }

    private static long heap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
