package io.whorl.core.spi;

import io.whorl.core.spi.StorageEngine.Cursor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/** Returns the entries of another cursor in reverse order, for engines that cannot iterate backwards. */
final class ReversedCursor implements Cursor {
    private final Deque<Map.Entry<byte[], byte[]>> entries = new ArrayDeque<>();
    private Map.Entry<byte[], byte[]> current;

    /** Reads all entries of the cursor into memory. */
    ReversedCursor(Cursor ascending) {
        while (ascending.next()) {
            entries.push(Map.entry(ascending.key(), ascending.value()));
        }
    }

    @Override
    public boolean next() {
        current = entries.poll();
        return current != null;
    }

    @Override
    public byte[] key() {
        return entry().getKey().clone();
    }

    @Override
    public byte[] value() {
        return entry().getValue().clone();
    }

    private Map.Entry<byte[], byte[]> entry() {
        if (current == null) {
            throw new IllegalStateException(
                    "the cursor has no current entry: next() was not called, or returned false");
        }
        return current;
    }

    @Override
    public void close() {
        entries.clear();
        current = null;
    }
}
