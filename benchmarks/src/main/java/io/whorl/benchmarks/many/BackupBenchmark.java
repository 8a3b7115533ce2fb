package io.whorl.benchmarks.many;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.backup.Backup;
import io.whorl.backup.Restore;
import io.whorl.benchmarks.embedded.Members;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * A backup beside a mere scan; 16 callers while backups are made, beside the same callers alone; and a restore beside {@code putAll} of the same
 * 50,000 entries. Three nodes in this
 * JVM, on RocksDB and over loopback TCP, with values of 1,000 random bytes.
 *
 * <p>Arguments: keys, default 1,000,000; pairs of rounds, default 5; requests of the callers in a round, default 50,000.
 */
public final class BackupBenchmark {
    private static final int NODES = 3;
    private static final int VALUE = 1_000;
    private static final int CALLERS = 16;
    private static final int AT_ONCE = 10_000;
    private static final int MOST_RESTORED = 50_000;

    private final AtomicInteger made = new AtomicInteger();
    private final Path directory;
    private final int keys;
    private final int requests;

    private BackupBenchmark(Path directory, int keys, int requests) {
        this.directory = directory;
        this.keys = keys;
        this.requests = requests;
    }

    public static void main(String[] arguments) throws Exception {
        int keys = ManyKeysBenchmark.argument(arguments, 0, 1_000_000);
        Pairs pairs = new Pairs(ManyKeysBenchmark.argument(arguments, 1, 5));
        int requests = ManyKeysBenchmark.argument(arguments, 2, 50_000);
        Path directory = Files.createTempDirectory("whorl-backup");
        try (Members members = Members.start(Members.freeAddresses(NODES), directory, how -> how)) {
            new BackupBenchmark(directory, keys, requests).run(pairs, members);
        } finally {
            ManyKeysBenchmark.remove(directory);
        }
    }

    private void run(Pairs pairs, Members members) throws InterruptedException {
        Whorl node = members.nodes().get(0);
        Bucket<byte[], byte[]> bucket = members.bucket("many").get(0);
        putAll(bucket, keys);
        System.out.println(keys + " keys of " + VALUE + " bytes");
        pairs.compare(
                "backup",
                keys,
                () -> Backup.of(node).buckets("many").to(next()),
                "scan",
                keys,
                () -> bucket.scan().stream().count());
        pairs.compare(
                "callers while backups are made",
                requests,
                () -> whileBackupsAreMade(node, () -> call(bucket)),
                "callers alone",
                requests,
                () -> call(bucket));
        int fewer = Math.min(keys, MOST_RESTORED);
        Bucket<byte[], byte[]> other = members.bucket("put").get(0);
        putAll(other, fewer);
        Path backup = next();
        Backup.of(node).buckets("put").to(backup);
        pairs.compare(
                "restore",
                fewer,
                () -> Restore.from(backup).bucketAs("put", "restored").into(node),
                "putAll",
                fewer,
                () -> putAll(other, fewer));
    }

    private Path next() {
        return directory.resolve("backup-" + made.incrementAndGet());
    }

    private void putAll(Bucket<byte[], byte[]> bucket, int count) {
        SplittableRandom random = new SplittableRandom(1);
        Map<byte[], byte[]> some = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[VALUE];
            random.nextBytes(value);
            some.put(key(i), value);
            if (some.size() == AT_ONCE || i == count - 1) {
                bucket.putAll(some);
                some.clear();
            }
        }
    }

    /** Half reads, half writes. */
    private void call(Bucket<byte[], byte[]> bucket) throws InterruptedException {
        List<Integer> numbers = IntStream.range(0, requests).boxed().toList();
        ManyKeysBenchmark.inThreads(CALLERS, numbers, number -> {
            byte[] key = key((int) (number * 7_919L % keys));
            if (number % 2 == 0) {
                bucket.get(key);
            } else {
                bucket.put(key, new byte[VALUE]);
            }
        });
    }

    private void whileBackupsAreMade(Whorl node, Pairs.Round round) throws InterruptedException {
        AtomicBoolean ended = new AtomicBoolean();
        AtomicLong saved = new AtomicLong();
        AtomicLong all = new AtomicLong();
        long began = System.nanoTime();
        Thread backups = new Thread(() -> {
            try {
                while (true) {
                    Backup.of(node)
                            .buckets("many")
                            .progress(progress -> saved.set(progress.keys()))
                            .to(next());
                    all.addAndGet(saved.getAndSet(0));
                }
            } catch (RuntimeException e) {
                if (!ended.get()) {
                    throw e;
                }
            }
        });
        backups.start();
        round.run();
        ended.set(true);
        backups.interrupt(); // The round is timed, and would wait for the end of a part.
        backups.join();
        double seconds = (System.nanoTime() - began) / 1e9;
        System.out.printf(Locale.ROOT, "meanwhile %,.0f keys/s were saved%n", (all.get() + saved.get()) / seconds);
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
