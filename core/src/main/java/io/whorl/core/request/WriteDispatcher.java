package io.whorl.core.request;

import io.whorl.core.coordinate.HandoverCheck;
import io.whorl.core.coordinate.OrderedWrite;
import io.whorl.core.coordinate.RequestFailures;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.coordinate.write.BatchPut;
import io.whorl.core.coordinate.write.PriorRead;
import io.whorl.core.coordinate.write.ReplicaPut;
import io.whorl.core.coordinate.write.UntrustedContext;
import io.whorl.core.coordinate.write.WriteForwarder;
import io.whorl.core.coordinate.write.WritePause;
import io.whorl.core.coordinate.write.ZoneRelay;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.message.KeyedMutation;
import io.whorl.core.message.Mutation;
import io.whorl.core.replica.QuorumRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.QuarantinedException;
import io.whorl.core.version.RetiredIncarnations;
import io.whorl.core.version.Sibling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Decides which node coordinates a write that was submitted on this node: this node if it has a complete replica of the
 * key, and otherwise a replica node, to which the write is forwarded. Used only on the shard's lane.
 */
final class WriteDispatcher {
    /** The suggested retry delay, after which this node has probably received the newer cluster state too. */
    private static final long NEWER_STATE_NANOS = 100_000_000L;

    private final ShardContext shard;
    private final RequestPreconditions preconditions;
    private final Runnable onQuarantine;

    /** @param onQuarantine called when a replica cannot be read */
    WriteDispatcher(ShardContext shard, RequestPreconditions preconditions, Runnable onQuarantine) {
        this.shard = shard;
        this.preconditions = preconditions;
        this.onQuarantine = onQuarantine;
    }

    /** Starts the write of one key. */
    void write(PendingRequest<WriteResult> pending, RequestParameters parameters, Mutation write) {
        if (RequestPreconditions.matchesBucket(pending.bucket, parameters, pending)) {
            write(parameters, withDefaultExpiry(parameters, write), new TimestampObserver(pending));
        }
    }

    /** Starts a batch, whose keys are all in one partition. */
    void writeBatch(PendingRequest<WriteResult> pending, RequestParameters parameters, List<KeyedMutation> writes) {
        if (RequestPreconditions.matchesBucket(pending.bucket, parameters, pending)) {
            List<KeyedMutation> expiring = new ArrayList<>(writes.size());
            writes.forEach(keyed ->
                    expiring.add(new KeyedMutation(keyed.key(), withDefaultExpiry(parameters, keyed.write()))));
            write(parameters, expiring, new TimestampObserver(pending));
        }
    }

    /** Starts or retries a batch of which nothing has been applied. */
    private void write(RequestParameters parameters, List<KeyedMutation> writes, Callback<WriteResult> callback) {
        if (!preconditions.admits(parameters, callback)) {
            return;
        }
        if (needsHandoverCheck(parameters)) {
            afterHandoverCheck(
                    parameters,
                    callback,
                    () -> store(parameters, writes, callback),
                    () -> write(parameters, writes, callback));
        } else if (!store(parameters, writes, callback)) {
            WriteForwarder.begin(shard, parameters, writes, callback, () -> write(parameters, writes, callback));
        }
    }

    private boolean store(RequestParameters parameters, List<KeyedMutation> writes, Callback<WriteResult> callback) {
        Optional<Replica> replica = readableReplica(parameters);
        if (replica.isPresent()) {
            try {
                BatchPut.begin(
                        shard,
                        replica.get(),
                        parameters,
                        writes,
                        shard.timestamps().highestReturned(),
                        callback);
                return true;
            } catch (QuarantinedException e) {
                onQuarantine.run();
            }
        }
        return false;
    }

    /** Applies the bucket's default expiry to a put that has none of its own, and has not asked for none. */
    private Mutation withDefaultExpiry(RequestParameters parameters, Mutation write) {
        Optional<Duration> timeToLive = parameters.bucket().options().expireAfter();
        if (timeToLive.isEmpty() || write.isDelete() || write.hasStoredExpiry()) {
            return write;
        }
        long now = shard.clock().upper();
        if (write.expiry() == 0) {
            return write.withExpiry(now + timeToLive.get().toMillis());
        }
        // The counter's coordinator decides for an add, because an add without an expiry keeps the counter's.
        return !write.adds() && write.isPermanent(now) ? write.withExpiry(0) : write;
    }

    /** Starts or retries a write that has not been applied. */
    private void write(RequestParameters parameters, Mutation requested, Callback<WriteResult> caller) {
        // A retry may go to another node, which needs the role that this write has held.
        Callback<WriteResult> callback = caller instanceof OrderedWrite ordered ? ordered.release() : caller;
        if (!preconditions.admits(parameters, callback)) {
            return;
        }
        RetiredIncarnations retired = shard.state().retirement().retired();
        boolean needsNewer =
                requested.context() != null && requested.context().retiredThrough() > retired.latestNumber();
        if (requested.untrusted()
                && (needsNewer || shard.replica(parameters.replicaId()).isPresent())) {
            // In all other cases, the replica node that coordinates the write checks the context.
            UntrustedContext.verify(shard, parameters, requested, new Callback<>() {
                @Override
                public void onSuccess(Mutation checked) {
                    write(parameters, checked, callback);
                }

                @Override
                public void onFailure(Failure failure) {
                    callback.onFailure(failure);
                }
            });
            return;
        }
        if (needsNewer) {
            callback.onFailure(RequestFailures.overloaded(
                    NEWER_STATE_NANOS, "the context was issued by a node that knows a newer cluster state"));
            return;
        }
        Mutation write = requested.withDots(dots -> dots.resolved(retired));
        if (!write.needsFirstReplica() && coordinate(parameters, write, callback)) {
            return;
        }
        Runnable retry = () -> write(parameters, write, callback);
        Runnable coordinateLocally = () -> awaitTurn(parameters, write, callback);
        WriteForwarder.begin(
                shard,
                parameters,
                write,
                callback,
                retry,
                write.needsFirstReplica() && readableReplica(parameters).isPresent() ? coordinateLocally : null);
    }

    private void awaitTurn(RequestParameters parameters, Mutation write, Callback<WriteResult> callback) {
        long epoch = shard.epoch();
        Runnable resume = () -> {
            if (shard.epoch() != epoch || shard.roles().isResigning()) {
                write(parameters, write, callback);
            } else if (preconditions.admits(parameters, callback)) {
                awaitRole(parameters, write, callback);
            }
        };
        if (!WritePause.beginIfReserved(shard, parameters, write, callback, resume)) {
            awaitRole(parameters, write, callback);
        }
    }

    private void awaitRole(RequestParameters parameters, Mutation write, Callback<WriteResult> callback) {
        shard.roles().submit(parameters, callback, admitted -> {
            if (!coordinate(parameters, write, admitted)) {
                write(parameters, write, admitted);
            }
        });
    }

    /** Coordinates a write on this node. Returns false, without any effect, if this node has no readable replica. */
    private boolean coordinate(RequestParameters parameters, Mutation write, Callback<WriteResult> callback) {
        if (!PriorRead.isRequired(shard, parameters, write)) {
            return put(parameters, write, null, callback);
        }
        Optional<Replica> replica = readableReplica(parameters);
        if (replica.isEmpty()) {
            return false;
        }
        Optional<NodeId> relay = ZoneRelay.target(shard, parameters, write);
        if (relay.isPresent()) {
            ZoneRelay.begin(
                    shard,
                    replica.get(),
                    parameters,
                    write,
                    relay.get(),
                    0,
                    callback,
                    () -> readAndPut(parameters, write, callback));
        } else {
            readAndPut(parameters, write, callback);
        }
        return true;
    }

    private void readAndPut(RequestParameters parameters, Mutation write, Callback<WriteResult> callback) {
        PriorRead.begin(shard, parameters, write, new Callback<>() {
            @Override
            public void onSuccess(QuorumRecord read) {
                if (preconditions.admits(parameters, callback) && !put(parameters, write, read, callback)) {
                    write(parameters, write, callback);
                }
            }

            @Override
            public void onFailure(Failure failure) {
                callback.onFailure(failure);
            }
        });
    }

    private boolean put(
            RequestParameters parameters, Mutation write, QuorumRecord read, Callback<WriteResult> callback) {
        if (!needsHandoverCheck(parameters)) {
            return store(parameters, write, read, callback);
        }
        afterHandoverCheck(
                parameters,
                callback,
                () -> store(parameters, write, read, callback),
                () -> write(parameters, write, callback));
        return true;
    }

    private boolean needsHandoverCheck(RequestParameters parameters) {
        return shard.hasStopped(parameters.replicaId().partition())
                && readableReplica(parameters).isPresent();
    }

    /** @param store returns false, without any effect, if this node has no readable replica */
    private void afterHandoverCheck(
            RequestParameters parameters, Callback<WriteResult> callback, BooleanSupplier store, Runnable retry) {
        HandoverCheck.beforeWrite(shard, parameters, new Callback<>() {
            @Override
            public void onSuccess(Boolean isConfirmed) {
                if (preconditions.admits(parameters, callback) && !(isConfirmed && store.getAsBoolean())) {
                    retry.run();
                }
            }

            @Override
            public void onFailure(Failure failure) {
                callback.onFailure(failure);
            }
        });
    }

    private boolean store(
            RequestParameters parameters, Mutation write, QuorumRecord read, Callback<WriteResult> callback) {
        Optional<Replica> replica = readableReplica(parameters);
        if (replica.isPresent()) {
            try {
                ReplicaPut.begin(
                        shard,
                        replica.get(),
                        parameters,
                        write,
                        read,
                        shard.timestamps().highestReturned(),
                        callback);
                return true;
            } catch (QuarantinedException e) {
                onQuarantine.run();
            }
        }
        return false;
    }

    /**
     * Returns this node's replica if it is readable. It is not while it is still being streamed, or when it is about to
     * be given up, unless the write may follow a {@link HandoverCheck}.
     */
    private Optional<Replica> readableReplica(RequestParameters parameters) {
        boolean readable = parameters.slots(shard).isReader(shard.self())
                && (!shard.hasStopped(parameters.replicaId().partition())
                        || HandoverCheck.allowsWrite(shard, parameters));
        return readable ? shard.replica(parameters.replicaId()) : Optional.empty();
    }

    /** Records the timestamps of all write results that this node returns to callers. */
    private final class TimestampObserver implements Callback<WriteResult> {
        private final Callback<WriteResult> callback;

        TimestampObserver(Callback<WriteResult> callback) {
            this.callback = callback;
        }

        @Override
        public void onSuccess(WriteResult result) {
            long now = shard.lane().wallMillis();
            if (result.conflict().isPresent()) {
                for (Sibling sibling : result.conflict().get().siblings()) {
                    shard.timestamps().onReturned(sibling.timestamp(), now);
                }
            } else {
                shard.timestamps().onReturned(result.timestamp(), now);
            }
            callback.onSuccess(result);
        }

        @Override
        public void onFailure(Failure failure) {
            callback.onFailure(failure);
        }
    }
}
