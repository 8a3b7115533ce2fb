package io.whorl.internal.bulk;

import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Mutation;
import io.whorl.core.meter.MemoryAccount;
import io.whorl.core.request.Gateway;
import io.whorl.internal.bucket.BucketView;
import io.whorl.internal.bucket.KeyList;
import io.whorl.internal.request.BulkSender;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The puts of one {@code putAll}. Every value is encoded before the first is sent, so that an invalid one fails the whole call. The
 * heap may have no room for all of them. A blocking call therefore keeps only the first, and encodes the others again when it sends
 * them. An asynchronous call cannot do that, because its caller may change the values.
 */
final class BulkPuts<K, V> implements BulkSender.KeySender<WriteResult> {
    private static final long PUT_OVERHEAD_BYTES = 96;

    private final BucketView<K, V> view;
    private final KeyList<K> keys;
    private final boolean isBlocking;
    private final long heapBytes;
    private final List<Supplier<Mutation>> puts = new ArrayList<>();
    private long keptBytes;
    private long totalBytes;
    private Mutation prepared;

    BulkPuts(BucketView<K, V> view, KeyList<K> keys, boolean isBlocking) {
        this.view = view;
        this.keys = keys;
        this.isBlocking = isBlocking;
        this.heapBytes = view.requests().platform().maxHeapBytes();
    }

    /** If several keys encode to the same bytes, the last entry wins, as it would with sequential puts. */
    void add(K key, V value) {
        int index = keys.add(key);
        if (index == puts.size()) {
            puts.add(encode(value));
        } else {
            puts.set(index, encode(value));
        }
    }

    /** A sixteenth of the heap is the least that the {@link MemoryAccount} gives to requests. */
    private Supplier<Mutation> encode(V value) {
        Mutation put = view.put(value);
        totalBytes += put.value().length;
        if (isBlocking && keptBytes + PUT_OVERHEAD_BYTES * puts.size() > heapBytes / 16) {
            return () -> view.put(value);
        }
        keys.hold(PUT_OVERHEAD_BYTES + put.value().length);
        keptBytes += put.value().length;
        return () -> put;
    }

    /** Returns the size of all encoded values. */
    long totalBytes() {
        return totalBytes;
    }

    /** Returns the size of the encoded values that the call keeps. */
    long keptBytes() {
        return keptBytes;
    }

    @Override
    public void prepare(int index) {
        prepared = puts.get(index).get();
    }

    @Override
    public void send(Gateway node, int index, long nanos, Callback<WriteResult> callback) {
        view.submit(node, view.writeRequest(keys.bytes(index), prepared), view.writing(nanos), callback);
    }
}
