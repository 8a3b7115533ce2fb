package io.whorl.core.node.request;

import io.whorl.api.Outcome;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.RequestFailures;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.feature.counter.SubtotalClaims;
import io.whorl.core.feature.index.QueryQueue;
import io.whorl.core.feature.order.UpdateOrder;
import io.whorl.core.message.value.Failure;
import io.whorl.core.node.admission.DeadlineWatcher;
import io.whorl.core.node.admission.ReadWindow;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;

/**
 * Starts the admitted requests of one shard, and offers them the steps that several kinds of {@link KeyRequest} share.
 * Used only on the shard's lane.
 */
public final class ShardRequests {
    private final ShardContext shard;
    private final RegisterHost registers;
    private final QueryQueue queries;
    private final DeadlineWatcher deadlines;
    private final WriteDispatcher writes;

    public ShardRequests(
            UpdateOrder order,
            SubtotalClaims claims,
            RegisterHost registers,
            QueryQueue queries,
            DeadlineWatcher deadlines) {
        this.shard = order.shard();
        this.registers = registers;
        this.queries = queries;
        this.deadlines = deadlines;
        this.writes = new WriteDispatcher(order, claims);
    }

    public <R> void start(PendingRequest<R> pending) {
        pending.limitRegisterChange(shard.deadlineClock());
        pending.request().start(this, pending);
    }

    ShardContext context() {
        return shard;
    }

    WriteDispatcher writes() {
        return writes;
    }

    QueryQueue queries() {
        return queries;
    }

    RegisterHost registers() {
        return registers;
    }

    /** Returns the parameters with which a coordinator executes the request for this key. */
    RequestParameters parameters(PendingRequest<?> pending, byte[] key) {
        return parameters(pending, key, false);
    }

    /** @param synced see {@link RequestParameters#synced} */
    RequestParameters parameters(PendingRequest<?> pending, byte[] key, boolean synced) {
        ReplicaId id = pending.replicaId();
        CoordinatorOptions options = pending.options;
        // The quorums of a bucket may have been changed since the caller opened it.
        BucketDefinition newest = shard.slots(id, pending.bucket).bucket().orElse(pending.bucket);
        boolean strict = options.isStrict(newest);
        return new RequestParameters(
                id,
                newest,
                key,
                options.quorum(),
                strict,
                !strict,
                options.zones(),
                pending.deadline(),
                synced,
                null,
                pending.beginBy());
    }

    /**
     * Starts a request that reads replicas, once all writes that the lane accepted before it are applied. If that takes
     * until the request's deadline, the request fails instead.
     */
    void afterEarlierWrites(PendingRequest<?> pending, RequestParameters parameters, Runnable start) {
        if (!admitsRead(pending, parameters)) {
            return;
        }
        if (tryBeginRead(pending)) {
            start.run();
        } else {
            defer(pending, start);
        }
    }

    /** Returns true if a request may read replicas. Otherwise fails the request. */
    boolean admitsRead(PendingRequest<?> pending, RequestParameters parameters) {
        return RequestPreconditions.matchesBucket(pending.bucket, parameters, pending)
                && RequestPreconditions.admits(shard, parameters, pending);
    }

    /** Returns true if an admitted read may start at once. Otherwise it has to be {@linkplain #defer deferred}. */
    boolean tryBeginRead(PendingRequest<?> pending) {
        return pending.readWindow().isOpen() && shard.commits().tryBeginRead();
    }

    /**
     * Starts an admitted read once the lane's pending writes are applied and there is memory for its values, or fails it at
     * its deadline.
     */
    void defer(PendingRequest<?> pending, Runnable start) {
        Runnable unlessStopped = () -> {
            if (shard.requests().isStopped()) {
                pending.onFailure(RequestFailures.closed(Outcome.NOT_APPLIED));
            } else {
                start.run();
            }
        };
        DeadlineWatcher.ExpiringTask task =
                DeadlineWatcher.ExpiringTask.of(pending.deadline(), unlessStopped, () -> pending.onFailure(expired()));
        deadlines.add(task);
        deadlines.watch();
        ReadWindow window = pending.readWindow();
        if (window.isOpen()) {
            startAfterCommit(window, task);
        } else {
            window.add(() -> startAfterCommit(window, task));
        }
    }

    private void startAfterCommit(ReadWindow window, Runnable task) {
        shard.commits().afterCommit(() -> {
            if (window.hasMemory()) {
                task.run();
            } else {
                window.add(() -> startAfterCommit(window, task));
            }
        });
    }

    /** See {@link RequestPreconditions#expired}. */
    public Failure expired() {
        return RequestPreconditions.expired(shard);
    }
}
