package io.whorl.core.node;

import io.whorl.api.Outcome;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.node.runtime.ConnectionTable;
import io.whorl.core.node.runtime.NodeContext;
import io.whorl.core.node.runtime.Outbox;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Repeats a request that finds too few nodes while one of its nodes is about to become reachable. That is a node to
 * which this node is making its first connection, or one that has just connected and is still marked dead. Both last
 * only a limited time, so a request to a cluster that lacks nodes still fails at once. Callable on any thread.
 *
 * <p>Each partition lane has an instance. On the cluster lane, a backlog could keep a request waiting past its deadline.
 */
final class ConnectionWait {

    private static final long RETRY_DELAY_NANOS = 20_000_000L;

    private final NodeContext context;
    private final ConnectionTable connections;
    private final Outbox outbox;
    private final Lane lane;
    /** Used on the lane. */
    private final List<Attempt<?>> waiting = new ArrayList<>();

    ConnectionWait(NodeContext context, ConnectionTable connections, Outbox outbox, Lane lane) {
        this.context = context;
        this.connections = connections;
        this.outbox = outbox;
        this.lane = lane;
        context.lifecycle()
                .register((kind, detail, stopped) -> lane.execute(() -> {
                    retryAll();
                    stopped.run();
                }));
    }

    /**
     * Returns true if a request to these nodes may have to be repeated. One of two nodes stops serving alone as soon as the
     * other connects, which can happen while the request is queued. Allocates nothing.
     */
    boolean mayBeNeeded(List<NodeId> nodes) {
        return isAnyArriving(nodes)
                || (nodes.size() == 2 && !(outbox.isReachable(nodes.get(0)) && outbox.isReachable(nodes.get(1))));
    }

    private boolean isAnyArriving(List<NodeId> nodes) {
        long now = lane.nanoTime();
        if (!outbox.isStarting() && !connections.hasConnectionSince(now - Outbox.REVIVAL_NANOS)) {
            return false;
        }
        for (int i = 0; i < nodes.size(); i++) {
            if (outbox.isArriving(nodes.get(i))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns a callback that passes the outcome on to the caller, unless the request has found too few nodes and has
     * time for another attempt.
     *
     * @param retry submits the request again, with the remaining timeout in nanoseconds
     */
    <R> Callback<R> retrying(List<NodeId> nodes, Callback<R> caller, long timeoutNanos, LongConsumer retry) {
        long now = lane.nanoTime();
        boolean wasArriving = isAnyArriving(nodes);
        return new Attempt<>(
                caller, now + timeoutNanos, () -> wasArriving || connections.hasConnectionSince(now), retry);
    }

    private void enqueue(Attempt<?> attempt) {
        waiting.add(attempt);
        if (context.hasEnded()) {
            retryAll();
        } else if (waiting.size() == 1) {
            lane.schedule(RETRY_DELAY_NANOS, this::retryAll);
        }
    }

    /** Submits the waiting requests again. After the node has ended, that fails them. */
    private void retryAll() {
        List<Attempt<?>> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(Attempt::repeat);
    }

    private final class Attempt<R> implements Callback<R> {
        private final Callback<R> caller;
        private final long deadline;
        private final BooleanSupplier hasArrival;
        private final LongConsumer retry;
        /** One task repeats all waiting requests, so each has to keep its own trace context. */
        private final Lane.Trace trace = lane.trace();

        private Failure lastFailure;

        Attempt(Callback<R> caller, long deadline, BooleanSupplier hasArrival, LongConsumer retry) {
            this.hasArrival = hasArrival;
            this.caller = caller;
            this.deadline = deadline;
            this.retry = retry;
        }

        void repeat() {
            long remaining = deadline - lane.nanoTime();
            trace.run(remaining > 0 ? () -> retry.accept(remaining) : () -> caller.onFailure(lastFailure));
        }

        @Override
        public void onSuccess(R result) {
            caller.onSuccess(result);
        }

        @Override
        public void onFailure(Failure failure) {
            if (failure.kind() == FailureType.QUORUM_UNAVAILABLE
                    && failure.outcome() == Outcome.NOT_APPLIED
                    && deadline - lane.nanoTime() > 2 * RETRY_DELAY_NANOS
                    && hasArrival.getAsBoolean()
                    && !context.hasEnded()) {
                lastFailure = failure;
                lane.execute(() -> enqueue(this));
            } else {
                caller.onFailure(failure);
            }
        }

        @Override
        public boolean isAwaited() {
            return caller.isAwaited();
        }
    }
}
