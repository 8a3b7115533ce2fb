package io.whorl.benchmarks.calls;

import io.whorl.Whorl;
import io.whorl.api.AsyncRegisters;
import io.whorl.api.Codec;
import io.whorl.api.Registers;
import io.whorl.backup.Backup;
import io.whorl.backup.BackupReport;
import io.whorl.benchmarks.many.ManyKeysBenchmark;
import io.whorl.benchmarks.many.PairedComparison;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Compares the time for which a backup pauses transactions with the duration of that backup. The pause is the longest
 * latency of a caller that runs one transaction after another. The caller starts only when the first pass has saved all
 * registers, because a backup slows down under load, which would improve the ratio.
 *
 * @param registers the number of registers, which have values of 100 random bytes
 */
record BackupPauseComparison(String name, int registers) implements CallComparison {
    private static final int VALUE_BYTES = 100;
    private static final int WRITES_IN_FLIGHT = 2_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    @Override
    public int pairs() {
        return 3;
    }

    @Override
    public void run(List<Whorl> nodes, PairedComparison comparison) {
        Whorl node = nodes.get(0);
        Registers<Long, byte[]> accounts = node.registers("accounts", Codec.int64(), Codec.bytes());
        long startNanos = System.nanoTime();
        fill(accounts.with(TIMEOUT).async());
        System.out.printf(Locale.ROOT, "wrote the registers in %.0f s%n", (System.nanoTime() - startNanos) / 1e9);
        transact(node, accounts);
        for (int round = 0; round <= comparison.pairs(); round++) {
            try {
                Path directory = Files.createTempDirectory("whorl-pause");
                try {
                    System.out.println((round == 0 ? "warm-up: " : "") + measure(node, accounts, directory));
                } finally {
                    ManyKeysBenchmark.deleteRecursively(directory);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void fill(AsyncRegisters<Long, byte[]> accounts) {
        SplittableRandom random = new SplittableRandom(1);
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (long key = 0; key < registers; key++) {
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            writes.add(accounts.putIfAbsent(key, value).toCompletableFuture());
            if (writes.size() == WRITES_IN_FLIGHT || key == registers - 1) {
                writes.forEach(CompletableFuture::join);
                writes.clear();
            }
        }
    }

    private String measure(Whorl node, Registers<Long, byte[]> accounts, Path directory) {
        CompletableFuture<Void> savedAll = new CompletableFuture<>();
        long startNanos = System.nanoTime();
        CompletableFuture<BackupReport> backup = CompletableFuture.supplyAsync(() -> Backup.of(node)
                .progress(progress -> {
                    if (progress.keys() >= registers) {
                        savedAll.complete(null);
                    }
                })
                .to(directory.resolve("backup")));
        CompletableFuture.anyOf(savedAll, backup).join();
        long pauseNanos = 0;
        while (!backup.isDone()) {
            long sentAt = System.nanoTime();
            transact(node, accounts);
            pauseNanos = Math.max(pauseNanos, System.nanoTime() - sentAt);
        }
        long backupNanos = System.nanoTime() - startNanos;
        if (!backup.join().transactionsConsistent()) {
            throw new IllegalStateException("the backup could not pause transactions");
        }
        return String.format(
                Locale.ROOT,
                "%,d registers: pause %.2f s, backup %.2f s, ratio %.2f",
                registers,
                pauseNanos / 1e9,
                backupNanos / 1e9,
                (double) pauseNanos / backupNanos);
    }

    /** Swaps the values of two registers. */
    private static void transact(Whorl node, Registers<Long, byte[]> accounts) {
        node.transact(TIMEOUT, tx -> {
            byte[] first = tx.get(accounts, 0L).orElseThrow();
            tx.put(accounts, 0L, tx.get(accounts, 1L).orElseThrow());
            tx.put(accounts, 1L, first);
            return null;
        });
    }
}
