package io.whorl.core.shard;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.coordinate.ForwardOrigin;
import io.whorl.core.coordinate.ForwardWindow;
import io.whorl.core.coordinate.ForwardWindow.ForwardStatus;
import io.whorl.core.coordinate.HandoverCheck;
import io.whorl.core.coordinate.OrderedWrite;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.coordinate.write.BatchPut;
import io.whorl.core.coordinate.write.PriorRead;
import io.whorl.core.coordinate.write.ReplicaPut;
import io.whorl.core.coordinate.write.UntrustedContext;
import io.whorl.core.coordinate.write.WritePause;
import io.whorl.core.coordinate.write.ZoneRelay;
import io.whorl.core.message.Callback;
import io.whorl.core.message.CrossZoneMessage.CrossZoneForward;
import io.whorl.core.message.Delivery;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.RejectionReason;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.meter.Counter;
import io.whorl.core.replica.QuorumRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.NodeId;
import io.whorl.core.store.layout.ReplicaHealth;
import io.whorl.core.version.DotSet;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Coordinates the writes that other nodes forward to this lane's replicas, each at most once. */
final class ForwardService {
    private final ShardContext shard;
    private final ReplicaAccess access;
    private final ClusterLink cluster;
    private final ForwardWindow forwards = new ForwardWindow();
    private int coordinatedWrites;

    ForwardService(ShardContext shard, ReplicaAccess access, ClusterLink cluster) {
        this.shard = shard;
        this.access = access;
        this.cluster = cluster;
    }

    boolean isCoordinating() {
        return coordinatedWrites > 0;
    }

    /** See {@link ReplicaService#claimForward}. */
    boolean claim(Delivery forward) {
        return forwards.record(forward.incarnation(), forward.message().request()) == ForwardStatus.NEW;
    }

    void serve(Delivery delivery, ReplicaMessage.ForwardRequest forward) {
        ForwardStatus status = forwards.record(delivery.incarnation(), forward.request());
        boolean isNew = status == ForwardStatus.NEW;
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.FORWARD_EXECUTED_TWICE)) {
            isNew = true;
        }
        if (status == ForwardStatus.TOO_OLD) {
            access.reject(
                    delivery,
                    forward,
                    RejectionReason.TOO_LATE,
                    "the forwarded request is too old to be checked for duplicates");
        } else if (isNew) {
            if (access.isStale(delivery, forward)) {
                access.rejectStale(delivery, forward);
            } else if (cluster.rejectsForward(delivery.from(), delivery.incarnation())) {
                rejectClosing(delivery, forward);
            } else if (shard.requests().isFull()) {
                shard.meters().add(Counter.REFUSED_OVERLOADED);
                access.reject(delivery, forward, RejectionReason.OVERLOADED, "too many requests are in flight");
            } else {
                new ForwardExecution(delivery, forward).start();
            }
        }
    }

    private void rejectClosing(Delivery delivery, ReplicaMessage.ForwardRequest forward) {
        access.reject(delivery, forward, RejectionReason.CLOSING, "node " + shard.self() + " is about to close");
    }

    /** One forwarded write, from its arrival to its response or rejection. Its steps are in the order of the methods. */
    private final class ForwardExecution implements Callback<WriteResult> {
        private final Delivery delivery;
        private final ReplicaMessage.ForwardRequest request;
        private RequestParameters params;

        /** Null unless the write has needed the coordinator's role. */
        private OrderedWrite ordered;

        private boolean hasEnded;

        ForwardExecution(Delivery delivery, ReplicaMessage.ForwardRequest request) {
            this.delivery = delivery;
            this.request = request;
        }

        void start() {
            coordinatedWrites++;
            withReplica(this::unpack);
        }

        private void unpack(Replica replica) {
            if (request instanceof ReplicaMessage.ForwardAll batch) {
                params = parameters(replica, batch, batch.writes().get(0).key());
                store(() -> BatchPut.begin(shard, replica, params, batch.writes(), batch.latestTimestamp(), this));
            } else if (request instanceof ReplicaMessage.Forward forward) {
                params = parameters(replica, forward, forward.key());
                coordinate(replica, forward.write());
            } else if (request instanceof CrossZoneForward crossZone) {
                ReplicaMessage.Forward forward = crossZone.forward();
                params = parameters(replica, forward, forward.key()).withOrigin(ForwardOrigin.of(delivery, crossZone));
                coordinate(replica, forward.write());
            }
        }

        private RequestParameters parameters(Replica replica, ReplicaMessage.ForwardRequest forward, byte[] key) {
            // The write is coordinated within the remainder of its caller's timeout.
            long deadline = delivery.receivedNanos() + forward.timeoutNanos();
            return new RequestParameters(
                    replica.id(),
                    replica.bucket(),
                    key,
                    forward.quorum(),
                    forward.strict(),
                    !forward.strict(),
                    forward.zones(),
                    deadline,
                    forward instanceof ReplicaMessage.Forward single && single.synced(),
                    null,
                    delivery.beginBy());
        }

        private void coordinate(Replica replica, Mutation write) {
            if (!mayCoordinate()) {
                return;
            }
            if (write.untrusted()) {
                UntrustedContext.verify(shard, params, write, resuming(this::coordinate));
            } else if (write.needsFirstReplica() && ordered == null && !isRelayed()) {
                awaitTurn(write);
            } else if (PriorRead.isRequired(shard, params, write)) {
                relayOrRead(replica, write);
            } else {
                put(replica, write, null);
            }
        }

        /** The sender of a relayed write has the role, and keeps it until the write has ended. */
        private boolean isRelayed() {
            return request instanceof CrossZoneForward crossZone && crossZone.relayed();
        }

        private void awaitTurn(Mutation write) {
            Runnable resume = () -> withReplica(replica -> {
                if (mayCoordinate()) {
                    awaitRole(write);
                }
            });
            if (!WritePause.beginIfReserved(shard, params, write, this, resume)) {
                awaitRole(write);
            }
        }

        private void awaitRole(Mutation write) {
            if (shard.roles().isResigning()) {
                end();
                rejectClosing(delivery, request);
                return;
            }
            shard.roles().submit(params, this, admitted -> {
                ordered = admitted;
                withReplica(replica -> coordinate(replica, write));
            });
        }

        private void relayOrRead(Replica replica, Mutation write) {
            Runnable readAndPut =
                    () -> PriorRead.begin(shard, params, write, resuming((current, read) -> put(current, write, read)));
            Optional<NodeId> target = ZoneRelay.target(shard, params, write);
            if (target.isEmpty()) {
                readAndPut.run();
            } else {
                ZoneRelay.begin(
                        shard, replica, params, write, target.get(), request.latestTimestamp(), this, readAndPut);
            }
        }

        private void put(Replica replica, Mutation write, QuorumRecord read) {
            store(() -> ReplicaPut.begin(shard, replica, params, write, read, request.latestTimestamp(), this));
        }

        /** Begins the write, after a check if this node has stopped serving reads. */
        private void store(Runnable begin) {
            if (!mayCoordinate()) {
                return;
            }
            if (!shard.hasStopped(request.replica().partition())) {
                begin.run();
                return;
            }
            HandoverCheck.beforeWrite(shard, params, resuming((current, isConfirmed) -> {
                if (isConfirmed) {
                    begin.run();
                } else {
                    end();
                    access.rejectStale(delivery, request);
                }
            }));
        }

        /** If an update found that the key had changed, the response carries the current record like that of a read. */
        @Override
        public void onSuccess(WriteResult result) {
            end();
            ReplicaMessage response = result.conflict().isPresent()
                    ? new ReplicaMessage.ReadResponse(
                            request.request(),
                            request.replica(),
                            result.conflict().get(),
                            DotSet.empty())
                    : new ReplicaMessage.ForwardDone(
                            request.request(), request.replica(), result.history(), result.timestamp(), result.total());
            shard.respond(delivery, response);
        }

        @Override
        public void onFailure(Failure failure) {
            end();
            shard.respond(delivery, new ReplicaMessage.ForwardFailed(request.request(), request.replica(), failure));
        }

        /** Returns true if this node currently coordinates writes for the replica. Otherwise rejects the request. */
        private boolean mayCoordinate() {
            if (!access.isReader(request.replica())) {
                end();
                access.rejectNotReplicaNode(delivery, request);
            } else if (shard.hasStopped(request.replica().partition()) && !HandoverCheck.allowsWrite(shard, params)) {
                end();
                access.rejectMoving(delivery, request);
            }
            return !hasEnded;
        }

        /** Returns a callback that resumes the write after a read, on the replica that this node has by then. */
        private <T> Callback<T> resuming(BiConsumer<Replica, T> next) {
            return new Callback<>() {
                @Override
                public void onSuccess(T result) {
                    withReplica(replica -> next.accept(replica, result));
                }

                @Override
                public void onFailure(Failure failure) {
                    ForwardExecution.this.onFailure(failure);
                }
            };
        }

        private void withReplica(ReplicaAccess.ReplicaAction step) {
            if (!access.withReplica(delivery, request, ReplicaHealth.BEHIND, step)) {
                end();
            }
        }

        private void end() {
            if (!hasEnded) {
                hasEnded = true;
                coordinatedWrites--;
                if (ordered != null) {
                    ordered.release();
                }
            }
        }
    }

    void forgetSender(long incarnation) {
        forwards.forget(incarnation);
    }
}
