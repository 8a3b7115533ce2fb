package io.whorl.internal.bulk;

import io.whorl.api.OverloadedException;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Mutation;
import io.whorl.core.meter.MemoryAccount;
import io.whorl.core.request.Gateway;
import io.whorl.internal.bucket.BucketView;
import io.whorl.internal.bucket.KeyList;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.BulkSender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The puts of one {@code putAll}. Every value is encoded before the first is sent, so that an invalid one fails the whole call. The
 * heap may have no room for all of them. A blocking call therefore keeps only the first, and encodes the others again when it sends
 * them. An asynchronous call cannot do that, because its caller may change the values.
 */
final class BulkPuts<K, V> implements BulkSender.KeySender<WriteResult> {
    private final BucketView<K, V> view;
    private final KeyList<K> keys;
    private final boolean isBlocking;
    private final Platform platform;
    private final long heapBytes;
    private final List<Supplier<Mutation>> puts = new ArrayList<>();
    private long keptBytes;
    private Mutation prepared;

    BulkPuts(BucketView<K, V> view, KeyList<K> keys, boolean isBlocking) {
        this.view = view;
        this.keys = keys;
        this.isBlocking = isBlocking;
        this.platform = view.requests().platform();
        this.heapBytes = platform.maxHeapBytes();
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

    /** The fractions are those of {@link MemoryAccount}: the least and the most for requests, and the most for all uses. */
    private Supplier<Mutation> encode(V value) {
        Mutation put = view.put(value);
        if (isBlocking && keptBytes > heapBytes / 16) {
            return () -> view.put(value);
        }
        if (keptBytes > heapBytes / 4 && platform.usedHeapBytes() > heapBytes / 4 * 3) {
            throw new OverloadedException(
                    Duration.ofNanos(MemoryAccount.RETRY_NANOS),
                    "an asynchronous putAll copies its values, which take more than a quarter of the heap of "
                            + heapBytes
                            + " bytes; nothing was written. Pass smaller maps, use the blocking putAll, or raise -Xmx");
        }
        keptBytes += put.value().length;
        return () -> put;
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
