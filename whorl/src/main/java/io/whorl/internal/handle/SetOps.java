package io.whorl.internal.handle;

import io.whorl.api.CompositeKey;
import io.whorl.api.RequestKind;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest.ReadRequest;
import io.whorl.internal.bucket.BucketView;
import io.whorl.internal.bulk.BulkOps;
import io.whorl.internal.bulk.ClearOp;
import io.whorl.internal.request.Op;
import io.whorl.internal.request.PreparedOp;
import io.whorl.internal.scan.BucketScanSource;
import io.whorl.internal.scan.ScanHandle;
import java.util.Collection;
import java.util.Objects;

/**
 * The operations of a bucket of sets, for its blocking and its asynchronous handle. Each element is a composite key with
 * an empty value.
 */
final class SetOps<K, E> {
    private static final byte[] NOTHING = new byte[0];

    private final BucketView<CompositeKey<K, E>, byte[]> view;

    SetOps(BucketView<CompositeKey<K, E>, byte[]> view) {
        this.view = view;
    }

    Op<Void> add(K key, E element) {
        return Op.counted(view.requests(), RequestKind.PUT, () -> write("add", key, element, view.putEncoded(NOTHING)));
    }

    Op<Void> addAll(K key, Collection<? extends E> elements) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(elements, "elements");
        return Op.countedPerKey(
                view.requests(),
                RequestKind.PUT,
                () -> new BulkOps<>(view)
                        .putAll(put -> elements.forEach(element -> put.accept(member(key, element), NOTHING))));
    }

    Op<Void> remove(K key, E element) {
        return Op.counted(view.requests(), RequestKind.DELETE, () -> write("remove", key, element, view.delete()));
    }

    Op<Void> clear(K key) {
        CompositeKey<K, E> prefix = wholeSet(key);
        return ClearOp.ofSet(view, () -> BucketScanSource.scan(view).prefix(prefix));
    }

    Op<Boolean> contains(K key, E element) {
        return Op.counted(
                view.requests(),
                RequestKind.GET,
                () -> view.readOp(
                        "contains",
                        new ReadRequest(encode(key, element)),
                        result -> !result.siblings().isEmpty()));
    }

    /** Returns a scan over the elements of a set. */
    ScanHandle<CompositeKey<K, E>, ?, byte[]> scan(K key) {
        return BucketScanSource.scan(view).prefix(wholeSet(key));
    }

    private PreparedOp<Void> write(String name, K key, E element, Mutation write) {
        return view.writeOp(name, view.writeRequest(encode(key, element), write), result -> null);
    }

    private byte[] encode(K key, E element) {
        return view.encoding().key(member(key, element));
    }

    private CompositeKey<K, E> member(K key, E element) {
        return CompositeKey.of(Objects.requireNonNull(key, "key"), Objects.requireNonNull(element, "element"));
    }

    private CompositeKey<K, E> wholeSet(K key) {
        return CompositeKey.of(Objects.requireNonNull(key, "key"));
    }
}
