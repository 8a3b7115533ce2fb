package io.whorl.core.shard;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.commit.GroupCommit;
import io.whorl.core.coordinate.ForwardOrigin;
import io.whorl.core.coordinate.ForwardWindow;
import io.whorl.core.coordinate.ForwardWindow.ForwardStatus;
import io.whorl.core.coordinate.HandoverCheck;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.coordinate.read.CandidateReader;
import io.whorl.core.coordinate.read.QuorumScan;
import io.whorl.core.coordinate.write.BatchPut;
import io.whorl.core.coordinate.write.ConflictReportCache;
import io.whorl.core.coordinate.write.DirectAcknowledgements;
import io.whorl.core.coordinate.write.PriorRead;
import io.whorl.core.coordinate.write.ReplicaPut;
import io.whorl.core.coordinate.write.UntrustedContext;
import io.whorl.core.coordinate.write.ZoneRelay;
import io.whorl.core.handoff.HintService;
import io.whorl.core.message.Callback;
import io.whorl.core.message.CrossZoneMessage.CrossZoneForward;
import io.whorl.core.message.CrossZoneMessage.CrossZoneReplicate;
import io.whorl.core.message.Delivery;
import io.whorl.core.message.Failure;
import io.whorl.core.message.IndexMessage;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.PeerRequest;
import io.whorl.core.message.RejectionReason;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.meter.Counter;
import io.whorl.core.repair.AntiEntropy;
import io.whorl.core.replica.BatchMergeResult;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.replica.MergeResult;
import io.whorl.core.replica.QuorumRecord;
import io.whorl.core.replica.RecordExcerpt;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaRegistry;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.store.layout.ReplicaHealth;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Serves the requests that other nodes send to this lane's replicas, or rejects them with a reason. */
public final class ReplicaService {
    private static final int MAX_WAITING_QUERIES = 1_024;

    private final ShardContext shard;
    private final PlantedBugs bugs;
    private final ReplicaRegistry replicas;
    private final EpochExchange epochExchange;
    private final ClusterLink cluster;
    private final Runnable onQuarantine;
    private final AntiEntropy antiEntropy;
    private final HintService hints;
    private final ForwardWindow forwards = new ForwardWindow();
    private final ConflictReportCache conflictReports = new ConflictReportCache();
    private int coordinatedWrites;
    private int waitingQueries;

    /** @param onQuarantine called when a replica cannot be read */
    ReplicaService(
            ShardContext shard,
            ReplicaRegistry replicas,
            AntiEntropy antiEntropy,
            HintService hints,
            EpochExchange epochExchange,
            ClusterLink cluster,
            Runnable onQuarantine) {
        this.replicas = replicas;
        this.epochExchange = epochExchange;
        this.cluster = cluster;
        this.onQuarantine = onQuarantine;
        this.shard = shard;
        this.bugs = shard.bugs();
        this.antiEntropy = antiEntropy;
        this.hints = hints;
    }

    /** @param delivery a delivery whose epoch is not newer than the lane's */
    void serve(Delivery delivery, PeerRequest request) {
        if (request instanceof ReplicaMessage.ScanKeys || request instanceof IndexMessage.ScanIndex) {
            serveRead(delivery, request);
        } else if (request instanceof ReplicaMessage.ReplicateAll || request instanceof CrossZoneReplicate) {
            replicate(delivery, request);
        } else if (request instanceof ReplicaMessage.ForwardRequest forward) {
            serveForward(delivery, forward);
        } else if (request instanceof RepairMessage.Push push) {
            withReplica(delivery, push, ReplicaHealth.SALVAGED, replica -> antiEntropy.serve(delivery, replica, push));
        } else if (isStale(delivery, request)) {
            rejectStale(delivery, request);
        } else if (request instanceof ReplicaMessage.Pull pull) {
            withReplica(delivery, pull, ReplicaHealth.SALVAGED, replica -> antiEntropy.serve(delivery, replica, pull));
        } else if (request instanceof ReplicaMessage.Stream stream) {
            withReplica(
                    delivery, stream, ReplicaHealth.SALVAGED, replica -> antiEntropy.serve(delivery, replica, stream));
        }
    }

    /** Returns true if this lane is coordinating a write for another node. */
    public boolean isCoordinating() {
        return coordinatedWrites > 0;
    }

    /**
     * Returns true if a request was sent before the last change of its partition's slots. The requester may then assume
     * the wrong replica nodes, and would count this replica's response for a slot that the replica has lost, or has
     * lost and regained.
     */
    private boolean isStale(Delivery delivery, PeerRequest request) {
        return isStale(delivery, request.replica().partition());
    }

    private boolean isStale(Delivery delivery, int partition) {
        if (bugs.has(PlantedBug.STALE_EPOCH_ACCEPTED)) {
            return false;
        }
        return shard.isStale(delivery.epoch(), partition);
    }

    private void rejectStale(Delivery delivery, PeerRequest request) {
        int partition = request.replica().partition();
        reject(
                delivery,
                request,
                RejectionReason.STALE_EPOCH,
                "the slots of partition " + partition + " changed in epoch "
                        + shard.state().layout().slotChangeEpoch(partition) + ", but the request is from epoch "
                        + delivery.epoch());
        epochExchange.exchange(delivery.from(), delivery.epoch(), shard.now());
    }

    private void rejectMoving(Delivery delivery, PeerRequest request) {
        reject(
                delivery,
                request,
                RejectionReason.MOVING,
                "node " + shard.self() + " is about to give up its slot of partition "
                        + request.replica().partition());
    }

    /**
     * Returns true if this node has a complete replica, which serves reads and coordinates writes. A replica that is
     * still being streamed to this node is not complete.
     */
    private boolean isReader(ReplicaId id) {
        Replica replica = replicas.get(id);
        return replica != null && shard.slots(id, replica.bucket()).slots().isReader(shard.self());
    }

    private boolean isWriter(Replica replica) {
        return shard.slots(replica.id(), replica.bucket()).slots().isWriter(shard.self());
    }

    private interface ReplicaAction {
        void apply(Replica replica);
    }

    /**
     * Runs an action on the requested replica, or rejects the request. A node that cannot serve a request says so; it
     * never reports the key as absent.
     *
     * @param worstHealth the worst health of the replica that the action tolerates
     */
    private void withReplica(Delivery delivery, PeerRequest request, ReplicaHealth worstHealth, ReplicaAction action) {
        Replica replica = replicas.get(request.replica());
        if (replica == null) {
            rejectNotReplicaNode(delivery, request);
            return;
        }
        if (replica.fingerprint() != request.fingerprint()) {
            reject(
                    delivery,
                    request,
                    RejectionReason.BUCKET_MISMATCH,
                    "bucket '" + replica.bucket().name() + "' has the options "
                            + replica.bucket().options() + " on this node, but the request assumes others");
            return;
        }
        try {
            if (replica.health().compareTo(worstHealth) <= 0
                    || (worstHealth == ReplicaHealth.HEALTHY && replica.servesStrictReads())) {
                action.apply(replica);
            } else if (replica.quarantineReason().isPresent()) {
                reject(
                        delivery,
                        request,
                        RejectionReason.IN_DOUBT,
                        replica.quarantineReason().get());
            } else {
                reject(delivery, request, RejectionReason.NOT_CAUGHT_UP, replica.unhealthyReason());
            }
        } catch (RuntimeException e) {
            StorageFailure failure = StorageFailure.of(e);
            reject(delivery, request, failure.rejectionReason(), failure.message());
            if (failure.isQuarantine()) {
                onQuarantine.run();
            }
        }
    }

    private void rejectNotReplicaNode(Delivery delivery, PeerRequest request) {
        ReplicaId id = request.replica();
        if (shard.state().bucket(id.bucket()).isEmpty()) {
            reject(delivery, request, RejectionReason.UNKNOWN_BUCKET, "no bucket has the number " + id.bucket());
        } else {
            reject(
                    delivery,
                    request,
                    RejectionReason.NOT_A_HOLDER,
                    "node " + shard.self() + " does not hold replica " + id);
        }
    }

    private void reject(Delivery delivery, PeerRequest request, RejectionReason reason, String detail) {
        switch (reason) {
            case IN_DOUBT -> shard.meters().add(Counter.REFUSED_IN_DOUBT);
            case NOT_CAUGHT_UP -> shard.meters().add(Counter.REFUSED_NOT_CAUGHT_UP);
            case STORAGE_FULL -> shard.meters().add(Counter.REFUSED_STORAGE_FULL);
            case STALE_EPOCH -> shard.meters().add(Counter.REFUSED_STALE_EPOCH);
            default -> {}
        }
        shard.respond(delivery, request.reject(reason, detail));
    }

    /** Serves a read or a scan, once the preceding writes are stored. */
    void serveRead(Delivery delivery, PeerRequest request) {
        if (shard.commits().tryBeginRead()) {
            readOrScan(delivery, request);
        } else {
            shard.commits().afterCommit(() -> readOrScan(delivery, request));
        }
    }

    private void readOrScan(Delivery delivery, PeerRequest request) {
        if (shard.requests().isStopped()) {
            return; // A stopped lane does not respond.
        }
        if (request instanceof ReplicaMessage.Read read) {
            read(delivery, read);
        } else if (request instanceof IndexMessage.ScanIndex scan) {
            queueQuery(delivery, scan);
        } else {
            scan(delivery, (ReplicaMessage.ScanKeys) request);
        }
    }

    private void scan(Delivery delivery, ReplicaMessage.ScanKeys scan) {
        if (isStale(delivery, scan)) {
            rejectStale(delivery, scan);
        } else if (!isReader(scan.replica())) {
            rejectNotReplicaNode(delivery, scan);
        } else if (shard.hasStopped(scan.replica().partition()) && !scan.despiteStop()) {
            rejectMoving(delivery, scan);
        } else {
            withReplica(
                    delivery,
                    scan,
                    ReplicaHealth.HEALTHY,
                    replica -> shard.respond(delivery, QuorumScan.execute(replica, scan)));
        }
    }

    private void queueQuery(Delivery delivery, IndexMessage.ScanIndex scan) {
        if (waitingQueries == MAX_WAITING_QUERIES) {
            shard.meters().add(Counter.REFUSED_OVERLOADED);
            shard.respond(delivery, scan.reject(RejectionReason.OVERLOADED, waitingQueries + " queries are waiting"));
            return;
        }
        waitingQueries++;
        shard.queries().run(() -> {
            waitingQueries--;
            if (scan.timeoutNanos() != 0 && delivery.isExpired(shard.now())) {
                shard.meters().add(Counter.EXPIRED_IN_QUEUE);
            } else {
                scanIndex(delivery, scan);
            }
        });
    }

    private void scanIndex(Delivery delivery, IndexMessage.ScanIndex scan) {
        IndexMessage.ScanIndexResponse response =
                CandidateReader.execute(shard, scan, partition -> isStale(delivery, partition));
        shard.respond(delivery, response);
        if (response.rejects(RejectionReason.STALE_EPOCH)) {
            epochExchange.exchange(delivery.from(), delivery.epoch(), shard.now());
        }
        if (response.rejects(RejectionReason.IN_DOUBT)) {
            onQuarantine.run();
        }
    }

    private void read(Delivery delivery, ReplicaMessage.Read read) {
        if (isStale(delivery, read)) {
            rejectStale(delivery, read);
        } else if (!isReader(read.replica())
                && delivery.epoch() < read.replica().bucket()) {
            // A bucket's number is the epoch of its creation. A coordinator with an older epoch has guessed the replica
            // nodes. It could mistake this node for one, and the lack of hints here for the absence of the key.
            rejectNotReplicaNode(delivery, read);
        } else if (!isReader(read.replica())) {
            hints.read(delivery, read);
        } else if (shard.hasStopped(read.replica().partition()) && !read.despiteStop()) {
            rejectMoving(delivery, read);
        } else {
            withReplica(delivery, read, read.strict() ? ReplicaHealth.HEALTHY : ReplicaHealth.BEHIND, replica -> {
                RecordExcerpt excerpt =
                        read.presenceOnly() ? replica.presence(read.key()) : replica.excerpt(read.key(), read.values());
                shard.respond(
                        delivery,
                        new ReplicaMessage.ReadResponse(
                                read.request(), replica.id(), excerpt.record(), excerpt.bases()));
            });
        }
    }

    /** Stores and acknowledges a write that another node coordinates. */
    void replicate(Delivery delivery, PeerRequest message) {
        if (isStale(delivery, message)) {
            rejectStale(delivery, message);
        } else {
            withReplica(delivery, message, ReplicaHealth.BEHIND, replica -> replicate(delivery, replica, message));
        }
    }

    private void replicate(Delivery delivery, Replica replica, PeerRequest message) {
        if (!isWriter(replica)) {
            rejectNotReplicaNode(delivery, message);
        } else if (message instanceof ReplicaMessage.ReplicateAll batch) {
            shard.commits().execute(new ReplicatedBatch(delivery, replica, batch));
        } else if (message instanceof CrossZoneReplicate crossZone) {
            shard.commits().execute(new ReplicatedRecord(delivery, replica, crossZone.replicate()));
        } else {
            shard.commits().execute(new ReplicatedRecord(delivery, replica, (ReplicaMessage.Replicate) message));
        }
    }

    /** A write from another coordinator, as a step of the group commit that stores and then acknowledges it. */
    private abstract class ReplicaWriteStep implements GroupCommit.Step {
        final Delivery delivery;
        final Replica replica;
        private final PeerRequest message;

        ReplicaWriteStep(Delivery delivery, Replica replica, PeerRequest message) {
            this.delivery = delivery;
            this.replica = replica;
            this.message = message;
        }

        abstract void acknowledge();

        @Override
        public void committed() {
            if (bugs.has(PlantedBug.DURABLE_BEFORE_SYNC)) {
                acknowledge();
                return;
            }
            if (replica.syncsEveryWrite() || message instanceof ReplicaMessage.Replicate single && single.synced()) {
                // Sync even if nothing changed, because the existing record may not be durable yet.
                shard.syncs().afterSync(this::acknowledge);
            } else {
                acknowledge();
            }
        }

        @Override
        public void rejected(RuntimeException cause) {
            StorageFailure failure = StorageFailure.of(cause);
            reject(delivery, message, failure.rejectionReason(), failure.message());
        }
    }

    private final class ReplicatedRecord extends ReplicaWriteStep {
        private final ReplicaMessage.Replicate message;
        private MergeResult mergeResult;

        ReplicatedRecord(Delivery delivery, Replica replica, ReplicaMessage.Replicate message) {
            super(delivery, replica, message);
            this.message = message;
        }

        @Override
        public void change() {
            mergeResult = shard.updateFences().onMerged(replica, message, replica.receive(message));
        }

        @Override
        void acknowledge() {
            RecordExcerpt concurrent =
                    conflictReports.reportFor(delivery.incarnation(), message, mergeResult.concurrent());
            ReplicaMessage.Acknowledge response = concurrent == null
                    ? new ReplicaMessage.Acknowledge(message.request(), replica.id())
                    : new ReplicaMessage.Acknowledge(
                            message.request(), replica.id(), concurrent.record(), concurrent.bases());
            shard.respond(delivery, response);
            if (concurrent == null && delivery.message() instanceof CrossZoneReplicate write) {
                DirectAcknowledgements.send(shard, write.origin(), write.originIncarnation(), write.result());
            }
        }
    }

    /** The records of a batch, which are stored atomically. */
    private final class ReplicatedBatch extends ReplicaWriteStep {
        private final ReplicaMessage.ReplicateAll message;
        private BatchMergeResult mergeResult;

        ReplicatedBatch(Delivery delivery, Replica replica, ReplicaMessage.ReplicateAll message) {
            super(delivery, replica, message);
            this.message = message;
        }

        @Override
        public void change() {
            List<IncomingRecord> incoming = new ArrayList<>(message.entries().size());
            for (ReplicaMessage.KeyedRecord entry : message.entries()) {
                incoming.add(new IncomingRecord(entry.key(), entry.record().fill(message.bases()), entry.dots()));
            }
            mergeResult = shard.updateFences().onMerged(replica, message, replica.receiveBatch(incoming));
        }

        @Override
        void acknowledge() {
            BatchMergeResult reported = conflictReports.reportFor(delivery.incarnation(), message, mergeResult);
            shard.respond(
                    delivery,
                    reported.concurrent().isEmpty()
                            ? new ReplicaMessage.Acknowledge(message.request(), replica.id())
                            : new ReplicaMessage.AcknowledgeAll(
                                    message.request(), replica.id(), reported.concurrent(), reported.bases()));
        }
    }

    /**
     * Marks the id of a forwarded write as used, so that no duplicate is executed. Returns true if the id was new, in
     * which case the write can be rejected.
     */
    boolean claimForward(Delivery forward) {
        return forwards.record(forward.incarnation(), forward.message().request()) == ForwardStatus.NEW;
    }

    private void serveForward(Delivery delivery, ReplicaMessage.ForwardRequest forward) {
        ForwardStatus status = forwards.record(delivery.incarnation(), forward.request());
        boolean isNew = status == ForwardStatus.NEW;
        if (bugs.has(PlantedBug.FORWARD_EXECUTED_TWICE)) {
            isNew = true;
        }
        if (status == ForwardStatus.TOO_OLD) {
            reject(
                    delivery,
                    forward,
                    RejectionReason.TOO_LATE,
                    "the forwarded request is too old to be checked for duplicates");
        } else if (isNew) {
            if (isStale(delivery, forward)) {
                rejectStale(delivery, forward);
            } else if (cluster.rejectsForward(delivery.from(), delivery.incarnation())) {
                reject(delivery, forward, RejectionReason.CLOSING, "node " + shard.self() + " is about to close");
            } else if (shard.requests().isFull()) {
                shard.meters().add(Counter.REFUSED_OVERLOADED);
                reject(delivery, forward, RejectionReason.OVERLOADED, "too many requests are in flight");
            } else {
                withReplica(delivery, forward, ReplicaHealth.BEHIND, replica -> coordinate(delivery, replica, forward));
            }
        }
    }

    private void coordinate(Delivery delivery, Replica replica, ReplicaMessage.ForwardRequest request) {
        if (request instanceof ReplicaMessage.ForwardAll batch) {
            RequestParameters parameters =
                    parameters(delivery, replica, batch, batch.writes().get(0).key());
            if (mayCoordinate(delivery, parameters, batch)) {
                store(
                        delivery,
                        parameters,
                        batch,
                        callback -> BatchPut.begin(
                                shard, replica, parameters, batch.writes(), batch.latestTimestamp(), callback));
            }
        } else if (request instanceof ReplicaMessage.Forward forward) {
            coordinate(
                    delivery, replica, parameters(delivery, replica, forward, forward.key()), forward, forward.write());
        } else if (request instanceof CrossZoneForward crossZone) {
            ReplicaMessage.Forward forward = crossZone.forward();
            ForwardOrigin origin = ForwardOrigin.of(delivery, crossZone);
            RequestParameters parameters = parameters(delivery, replica, forward, forward.key());
            coordinate(delivery, replica, parameters.withOrigin(origin), forward, forward.write());
        }
    }

    private RequestParameters parameters(
            Delivery delivery, Replica replica, ReplicaMessage.ForwardRequest forward, byte[] key) {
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

    /** Returns true if this node currently coordinates writes for the replica. Otherwise rejects the request. */
    private boolean mayCoordinate(
            Delivery delivery, RequestParameters parameters, ReplicaMessage.ForwardRequest forward) {
        if (!isReader(forward.replica())) {
            rejectNotReplicaNode(delivery, forward);
            return false;
        }
        if (shard.hasStopped(forward.replica().partition()) && !HandoverCheck.allowsWrite(shard, parameters)) {
            rejectMoving(delivery, forward);
            return false;
        }
        return true;
    }

    private void coordinate(
            Delivery delivery,
            Replica replica,
            RequestParameters parameters,
            ReplicaMessage.Forward forward,
            Mutation write) {
        if (!mayCoordinate(delivery, parameters, forward)) {
            return;
        }
        if (write.untrusted()) {
            UntrustedContext.verify(
                    shard,
                    parameters,
                    write,
                    resuming(
                            delivery,
                            forward,
                            (current, checked) -> coordinate(delivery, current, parameters, forward, checked)));
        } else if (PriorRead.isRequired(write)) {
            relayOrRead(delivery, replica, parameters, forward, write);
        } else {
            put(delivery, replica, parameters, forward, write, null);
        }
    }

    private void relayOrRead(
            Delivery delivery,
            Replica replica,
            RequestParameters parameters,
            ReplicaMessage.Forward forward,
            Mutation write) {
        Runnable readAndPut =
                () -> PriorRead.begin(shard, parameters, write, resuming(delivery, forward, (current, read) -> {
                    if (mayCoordinate(delivery, parameters, forward)) {
                        put(delivery, current, parameters, forward, write, read);
                    }
                }));
        Optional<NodeId> target = ZoneRelay.target(shard, parameters, write);
        if (target.isEmpty()) {
            readAndPut.run();
            return;
        }
        Runnable takeBack = () -> {
            coordinatedWrites--;
            readAndPut.run();
        };
        coordinate(
                delivery,
                forward,
                callback -> ZoneRelay.begin(
                        shard,
                        replica,
                        parameters,
                        write,
                        target.get(),
                        forward.latestTimestamp(),
                        callback,
                        takeBack));
    }

    /** Returns a callback that resumes a forwarded write after a read, on the replica that this node has by then. */
    private <T> Callback<T> resuming(
            Delivery delivery, ReplicaMessage.ForwardRequest forward, BiConsumer<Replica, T> next) {
        coordinatedWrites++;
        return new Callback<>() {
            @Override
            public void onSuccess(T result) {
                coordinatedWrites--;
                withReplica(delivery, forward, ReplicaHealth.BEHIND, replica -> next.accept(replica, result));
            }

            @Override
            public void onFailure(Failure failure) {
                coordinatedWrites--;
                respond(delivery, forward, failure);
            }
        };
    }

    private void put(
            Delivery delivery,
            Replica replica,
            RequestParameters parameters,
            ReplicaMessage.Forward forward,
            Mutation write,
            QuorumRecord read) {
        store(
                delivery,
                parameters,
                forward,
                callback ->
                        ReplicaPut.begin(shard, replica, parameters, write, read, forward.latestTimestamp(), callback));
    }

    /** Begins a write that this node {@linkplain #mayCoordinate may coordinate}, after a check if the node has stopped. */
    private void store(
            Delivery delivery,
            RequestParameters parameters,
            ReplicaMessage.ForwardRequest forward,
            Consumer<Callback<WriteResult>> begin) {
        if (!shard.hasStopped(forward.replica().partition())) {
            coordinate(delivery, forward, begin);
            return;
        }
        HandoverCheck.beforeWrite(shard, parameters, resuming(delivery, forward, (current, isConfirmed) -> {
            if (isConfirmed) {
                coordinate(delivery, forward, begin);
            } else {
                rejectStale(delivery, forward);
            }
        }));
    }

    private void coordinate(
            Delivery delivery, ReplicaMessage.ForwardRequest forward, Consumer<Callback<WriteResult>> begin) {
        coordinatedWrites++;
        Callback<WriteResult> callback = new Callback<>() {
            @Override
            public void onSuccess(WriteResult result) {
                coordinatedWrites--;
                respond(delivery, forward, result);
            }

            @Override
            public void onFailure(Failure failure) {
                coordinatedWrites--;
                respond(delivery, forward, failure);
            }
        };
        StorageFailure.runUnlessQuarantined(() -> begin.accept(callback), failure -> {
            coordinatedWrites--;
            throw failure.cause();
        });
    }

    private void respond(Delivery delivery, ReplicaMessage.ForwardRequest forward, Failure failure) {
        shard.respond(delivery, new ReplicaMessage.ForwardFailed(forward.request(), forward.replica(), failure));
    }

    /**
     * Sends the result of a forwarded write. If an update found that the key had changed, the response carries the
     * current record like that of a read, and the caller retries with it.
     */
    private void respond(Delivery delivery, ReplicaMessage.ForwardRequest forward, WriteResult result) {
        ReplicaMessage response = result.conflict().isPresent()
                ? new ReplicaMessage.ReadResponse(
                        forward.request(), forward.replica(), result.conflict().get(), DotSet.empty())
                : new ReplicaMessage.ForwardDone(
                        forward.request(), forward.replica(), result.history(), result.timestamp(), result.total());
        shard.respond(delivery, response);
    }
}
