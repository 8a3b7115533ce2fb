package io.whorl.backup.bucket;

import io.whorl.core.feature.register.RegisterPage.ScannedRegister;
import io.whorl.internal.register.RawRegisters;
import io.whorl.internal.scan.RawPage;
import io.whorl.internal.scan.ScanPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Brings a saved part of a bucket of registers up to date. It lists the current versions, and reads only the registers whose
 * version differs from the saved one. It is not throttled, because transactions are paused meanwhile.
 */
public final class RegisterRefresh {
    /** The number of registers that are held in memory, so that the changed ones among them can be read together. */
    private static final int WINDOW = 64;

    private static final long HEAP_PER_KEY_BYTES = 1 << 10;

    /** Each replica sends its copy of a changed value, and a differential backup also reads the value of its full backup. */
    private static final long COPIES_PER_VALUE = 8;

    private final RawRegisters registers;
    private final int part;
    private final Runnable onProgress;
    private final Consumer<BackupEntry> output;
    private final Deque<ScannedRegister> listed = new ArrayDeque<>();

    /** The next entries of the output. One without values has yet to be read. */
    private final List<BackupEntry> window = new ArrayList<>();

    private ScanPosition nextPage;
    private boolean listedAll;

    private RegisterRefresh(RawRegisters registers, int part, Runnable onProgress, Consumer<BackupEntry> output) {
        this.registers = registers;
        this.part = part;
        this.onProgress = onProgress;
        this.output = output;
    }

    /**
     * Returns the current entries of a part.
     *
     * @param saved the entries that were read earlier, in key order
     * @param onProgress called before each request
     */
    public static EntrySource of(RawRegisters registers, int part, EntrySource saved, Runnable onProgress) {
        return RegisterReader.withoutLeases(registers.name(), entries -> {
            RegisterRefresh refresh = new RegisterRefresh(registers, part, onProgress, entries);
            saved.writeTo(refresh::advanceTo);
            while (refresh.hasListed()) {
                refresh.addUnread(refresh.listed.remove());
            }
            refresh.flush();
        });
    }

    /** Estimates the heap that the refresh of a part needs, if its registers are about as large as the saved ones. */
    public static long estimateHeapBytes(EntrySource saved) {
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        saved.writeTo(entry -> sizes.accept(entry.key().length
                + entry.values().stream().mapToLong(value -> value.length).sum()));
        long windowBytes = Math.min(sizes.getSum(), WINDOW * Math.max(0, sizes.getMax()));
        return HEAP_PER_KEY_BYTES * sizes.getCount() + COPIES_PER_VALUE * windowBytes;
    }

    /** Returns true if a part has no registers now. */
    public static boolean isEmpty(RawRegisters registers, int part, Runnable onProgress) {
        return !new RegisterRefresh(registers, part, onProgress, entry -> {}).hasListed();
    }

    /** Adds the listed registers up to a saved one. If the saved register is not listed, it has been removed. */
    private void advanceTo(BackupEntry saved) {
        while (hasListed() && Arrays.compareUnsigned(listed.element().key(), saved.key()) <= 0) {
            ScannedRegister current = listed.remove();
            if (Arrays.equals(current.key(), saved.key())
                    && current.version() == RegisterReader.toRegister(saved).version()) {
                add(saved);
            } else {
                addUnread(current);
            }
        }
    }

    private boolean hasListed() {
        while (listed.isEmpty() && !listedAll) {
            RawPage<ScannedRegister> page = send(() -> registers.page(part, nextPage, false));
            listed.addAll(page.entries());
            nextPage = page.next().orElse(null);
            listedAll = nextPage == null;
        }
        return !listed.isEmpty();
    }

    private void addUnread(ScannedRegister register) {
        add(new BackupEntry(register.key(), 0, List.of()));
    }

    private void add(BackupEntry entry) {
        window.add(entry);
        if (window.size() == WINDOW) {
            flush();
        }
    }

    private void flush() {
        List<byte[]> unread = window.stream()
                .filter(entry -> entry.values().isEmpty())
                .map(BackupEntry::key)
                .toList();
        Iterator<Optional<ScannedRegister>> read =
                send(() -> registers.read(unread)).iterator();
        for (BackupEntry entry : window) {
            if (entry.values().isEmpty()) {
                read.next().map(RegisterReader::toEntry).ifPresent(output);
            } else {
                output.accept(entry);
            }
        }
        window.clear();
    }

    private <T> T send(Supplier<T> request) {
        return RequestRetrier.retry(registers, () -> {
            onProgress.run();
            return request.get();
        });
    }
}
