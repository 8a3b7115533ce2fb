package io.whorl.backup.mirror;

import io.whorl.core.congestion.TransferWindow;
import io.whorl.core.congestion.TransferWindow.WindowShare;
import io.whorl.internal.platform.Platform;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Splits the mirror's reads or writes of values into waves that fit the link, by a {@link TransferWindow}. A larger wave would
 * time out as a whole, and hold up the renewal of the mirror's lock. Used on the thread of one session.
 */
final class TransferWaves {
    private static final int MIN_WINDOW_BYTES = 64 << 10;
    private static final int INITIAL_KEY_BYTES = 8 << 10;

    private final Platform platform;
    private final TransferWindow window = new TransferWindow(MIN_WINDOW_BYTES);

    /** The expected size of a key that has not been read yet. */
    private long keyBytes = INITIAL_KEY_BYTES;

    TransferWaves(Platform platform) {
        this.platform = platform;
    }

    /** Runs the requests for items of known sizes, one wave after another, and returns the results in order. */
    <T, R> List<R> forAll(List<T> items, ToLongFunction<T> size, Function<List<T>, List<R>> requests) {
        List<R> results = new ArrayList<>(items.size());
        while (results.size() < items.size()) {
            int end = results.size();
            for (long room = freeBytes(); room > 0 && end < items.size(); end++) {
                room -= size.applyAsLong(items.get(end));
            }
            List<T> wave = items.subList(results.size(), end);
            results.addAll(run(
                    () -> requests.apply(wave),
                    responses -> wave.stream().mapToLong(size).sum()));
        }
        return results;
    }

    /**
     * Reads one wave of keys whose sizes are not known.
     *
     * @param read takes the number of keys to read, from 1 to {@code maxKeys}
     */
    <R> R read(int maxKeys, IntFunction<R> read, Function<R, List<KeyCopy>> copies) {
        int keys = (int) Math.max(1, Math.min(maxKeys, freeBytes() / keyBytes));
        // If the read fails, its keys may be far larger than expected, so the next one reads a single key.
        keyBytes = Long.MAX_VALUE;
        R result = run(() -> read.apply(keys), response -> bytesOf(copies.apply(response)));
        List<KeyCopy> found = copies.apply(result);
        keyBytes = found.isEmpty() ? INITIAL_KEY_BYTES : bytesOf(found) / found.size();
        return result;
    }

    private static long bytesOf(List<KeyCopy> copies) {
        return copies.stream().mapToLong(KeyCopy::heapBytes).sum();
    }

    private long freeBytes() {
        window.restartIfIdle(platform.nanoTime());
        return Math.min(window.freeBytes(), MirroredBucket.MAX_GROUP_BYTES);
    }

    private <R> R run(Supplier<R> wave, ToLongFunction<R> bytes) {
        WindowShare share = window.reserve(window.freeBytes(), platform.nanoTime());
        R result;
        try {
            result = wave.get();
        } catch (RuntimeException e) {
            window.cancel(share);
            window.restart();
            throw e;
        }
        window.complete(share, bytes.applyAsLong(result), platform.nanoTime());
        return result;
    }
}
