package io.whorl.storage;

import io.whorl.core.spi.StorageEngine.Cursor;
import io.whorl.core.store.layout.ReplicaKeys;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Scans {@link UnscannableRecords} with one get per key. It has no snapshot, so it may see later writes. */
final class LookupCursor implements Cursor {
    static final int PAGE_KEYS = 256;

    private final Function<byte[], List<byte[]>> keysFrom;
    private final UnaryOperator<byte[]> get;
    private final byte[] from;
    private final Queue<byte[]> page = new ArrayDeque<>();
    private byte[] key;
    private byte[] value;

    LookupCursor(byte[] from, Function<byte[], List<byte[]>> keysFrom, UnaryOperator<byte[]> get) {
        this.from = from;
        this.keysFrom = keysFrom;
        this.get = get;
    }

    @Override
    public boolean next() {
        value = null;
        while (value == null) {
            if (page.isEmpty() && !page.addAll(keysFrom.apply(key == null ? from : ReplicaKeys.after(key)))) {
                return false;
            }
            key = page.remove();
            value = get.apply(key);
        }
        return true;
    }

    @Override
    public byte[] key() {
        return key;
    }

    @Override
    public byte[] value() {
        return value;
    }

    @Override
    public void close() {}
}
