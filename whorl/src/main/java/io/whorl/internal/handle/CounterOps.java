package io.whorl.internal.handle;

import io.whorl.api.KeyReport;
import io.whorl.api.RequestKind;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest.ReadRequest;
import io.whorl.core.node.request.KeyRequest.WriteRequest;
import io.whorl.core.version.Subtotal;
import io.whorl.internal.bucket.BucketView;
import io.whorl.internal.request.Op;
import io.whorl.internal.request.PreparedOp;
import java.util.function.Function;

/** The operations of a bucket of counters, for its blocking and its asynchronous handle. */
final class CounterOps<K> {
    private final BucketView<K, Long> view;

    CounterOps(BucketView<K, Long> view) {
        this.view = view;
    }

    Op<Void> add(K key, long delta) {
        return Op.counted(view.requests(), RequestKind.PUT, () -> write("add", key, view.add(delta)));
    }

    Op<Long> addAndGet(K key, long delta) {
        return Op.counted(view.requests(), RequestKind.PUT, () -> {
            WriteRequest request =
                    view.writeRequest(view.encoding().key(key), view.add(delta).returningTotal());
            return view.writeOp("addAndGet", request, WriteResult::total);
        });
    }

    Op<Long> get(K key) {
        return read(key, result -> Subtotal.total(result.siblings()));
    }

    <R> Op<R> read(K key, Function<ReadResult, R> decode) {
        return Op.counted(
                view.requests(),
                RequestKind.GET,
                () -> view.readOp("get", new ReadRequest(view.encoding().key(key)), decode));
    }

    Op<Void> delete(K key) {
        return Op.counted(view.requests(), RequestKind.DELETE, () -> write("delete", key, view.delete()));
    }

    Op<KeyReport> explain(K key) {
        return new BucketOps<>(view).explain(key);
    }

    private PreparedOp<Void> write(String name, K key, Mutation write) {
        return view.writeOp(name, view.writeRequest(view.encoding().key(key), write), result -> null);
    }
}
