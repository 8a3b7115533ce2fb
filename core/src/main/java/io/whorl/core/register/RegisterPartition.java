package io.whorl.core.register;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.RegisterMessage.RegisterReplicaRequest;
import io.whorl.core.message.RegisterMessage.RegisterReplicaResponse;
import io.whorl.core.message.RegisterMessage.RegisterReplicaStatus;
import io.whorl.core.message.RegisterMessage.RegisterWriterRequest;
import io.whorl.core.message.RegisterMessage.RegisterWriterResponse;
import io.whorl.core.message.RegisterMessage.RegisterWriterStatus;
import io.whorl.core.message.consensus.Term;
import io.whorl.core.register.RegisterSlots.RegisterSlot;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.StorageFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registers of one partition on one of its replica nodes. This class owns the node's {@link RegisterReplica} and,
 * while the node is the partition's writer, its {@link TermWriter}. There is no election: a replica node begins a term
 * when it receives an operation. {@link WriterPhase} shows the life of a term.
 */
final class RegisterPartition {
    /** The maximum number of operations that may wait for the writer. */
    private static final int MAX_WAITING_OPERATIONS = 4_096;
    /**
     * A node whose term was superseded backs off for a random time up to this limit, to let the other writer make
     * progress.
     */
    private static final int MAX_BACKOFF_NANOS = 60_000_000;
    /** The interval at which a writer checks whether any replica has missed a record. */
    private static final long MAINTENANCE_INTERVAL_NANOS = 5_000_000_000L;
    /** After this many intervals a writer begins a new term, so that the tombstones of its removals can be purged. */
    private static final int MAINTENANCE_RUNS_PER_TERM = 6;

    /** The delay before a step that failed on a full disk is retried. */
    private static final long RETRY_DELAY_NANOS = 1_000_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger(RegisterPartition.class);

    private final RegisterContext context;
    private final ReplicaId id;
    private final List<PendingOperation> awaitingTerm = new ArrayList<>();
    private final List<PendingOperation> settleRequests = new ArrayList<>();
    private final RegisterReservations reservations;
    private RegisterSlots slots;
    private RegisterReplica replica;
    private WriterPhase phase = WriterPhase.IDLE;

    /** Null unless the phase {@linkplain WriterPhase#hasTerm has a term}. */
    private TermWriter writer;

    /** The writer that has ended its term in order to begin the next; null at other times. */
    private TermWriter renewing;

    private boolean settled;
    private RegisterSweep sweep;
    private RegisterSalvage salvage;

    /** Copies the registers from the previous owner of this node's slot; null unless that is in progress. */
    private RegisterSalvage takeover;

    private Runnable afterTakeover;
    private boolean closed;

    private boolean maintenanceScheduled;

    /** True from the end of a term that reached no majority until this node hears from a majority again. */
    private boolean cutOff;

    /** Why stored registers could not be read; null if all could, since the replica was opened. */
    private String unreadableReason;

    /** Repeats the opening that unreadable data has prevented. */
    private Runnable reopen = () -> {};

    private boolean warnedOfKeptSlot;
    private long highestRound;
    private int maintenanceRuns;

    /** An operation, with its sender and its deadline. */
    private record PendingOperation(NodeId from, long incarnation, RegisterWriterRequest request, long deadline) {}

    RegisterPartition(RegisterContext context, ReplicaId id) {
        this.context = context;
        this.id = id;
        this.reservations = new RegisterReservations(context);
    }

    /**
     * Adopts new slots, or the first ones. This node must be one of their replica nodes.
     *
     * @param ownerSince the epoch in which this node last became a replica node, so that older data must be discarded;
     *     0 if there is no such epoch
     */
    void adopt(RegisterSlots newer, long ownerSince) {
        if (slots != null && slots.slotsEpoch() == newer.slotsEpoch() && replica != null) {
            return;
        }
        slots = newer;
        highestRound = 0;
        endTerm();
        cancelTakeover();
        if (replica == null || replica.since() < ownerSince) {
            replica = null;
            if (!StorageFailure.run(() -> open(ownerSince), failure -> onOpenFailed(failure, ownerSince))) {
                return;
            }
        }
        replica.onSlotsChanged(!slots.incomingNodes().isEmpty());
        StorageFailure.runUnlessFull(this::rememberLostMajority); // the move's driver repeats it in takeOverSlot
        if (cancelSalvage() && hasLostData()) {
            acceptLoss();
        }
        beginTermIfNeeded();
    }

    /** Keeps the replica from serving old values once the slots no longer show that a majority was lost. */
    private void rememberLostMajority() {
        // Even an empty replica, because it may have missed every change.
        if (replica != null && slots.abandonsMajority()) {
            replica.markIncomplete();
        }
    }

    /**
     * Returns true if this node must keep the slot that it is giving up, given that a majority is lost. Its replica may have
     * the last copy of a register, and the remaining replicas could become a majority that serves old values. If the lost
     * members still own half of the slots, accepting the loss cannot restore a majority, so the removal must not wait.
     */
    boolean mustKeepSlot() {
        boolean mustKeep = slots.isShrinking() && slots.isMajority(replicaNode -> true);
        if (mustKeep && !warnedOfKeptSlot) {
            warnedOfKeptSlot = true;
            LOG.warn(
                    "Node {} cannot give up its replica of the registers of partition {}, because a majority of those"
                            + " replicas was lost. Accept the loss on each node (acceptLoss), or drop the bucket",
                    context.self(),
                    id.partition());
        }
        return mustKeep;
    }

    private void open(long ownerSince) {
        // If the bucket was created during the move, this node has been a replica node from the start. It must not wait
        // for a copy, because the end of the move may have been proposed before the bucket existed.
        boolean isFirstOwner = ownerSince > 0 && ownerSince <= id.bucket(); // a bucket's number is its first epoch
        boolean needsCopy = !isFirstOwner && slots.incomingNodes().contains(context.self());
        replica = RegisterReplica.open(context, id, slots.slotsEpoch(), needsCopy, ownerSince);
        unreadableReason = null;
    }

    private void onOpenFailed(StorageFailure failure, long ownerSince) {
        if (failure.isQuarantine()) {
            reopen = () -> openLater(slots, ownerSince);
            onUnreadable(failure);
            rejectAwaitingTerm("the replica cannot be read");
        } else {
            rejectAwaitingTerm("the disk of node " + context.self() + " is full");
            openLater(slots, ownerSince);
        }
    }

    private void onUnreadable(StorageFailure failure) {
        if (unreadableReason == null) {
            unreadableReason = failure.message();
            LOG.warn(
                    "Node {} cannot read its replica of the registers of partition {}, and does not serve them;"
                            + " check the disk, and restart the node if that lasts",
                    context.self(),
                    id.partition(),
                    failure.cause());
            new RegisterRecheck(context, id, () -> closed, this::onReadable).after(failure);
        }
    }

    private void onReadable() {
        unreadableReason = null;
        if (replica == null) {
            reopen.run();
        }
    }

    /** Returns why stored registers could not be read; empty if all could. */
    Optional<String> unreadableReason() {
        return Optional.ofNullable(unreadableReason);
    }

    /**
     * Retries on a timer. Nothing else would trigger a retry, because the next change of the slots may be waiting for
     * this replica.
     */
    private void openLater(RegisterSlots newer, long ownerSince) {
        context.schedule(RETRY_DELAY_NANOS, () -> {
            if (!closed && replica == null && slots == newer) {
                adopt(newer, ownerSince);
            }
        });
    }

    /** Closes the partition, because this node has lost its slot or is stopping. */
    void close() {
        closed = true;
        endTerm();
        cancelTakeover();
        cancelSalvage();
        replica = null;
        rejectAwaitingTerm("the slots have changed");
    }

    private void endTerm() {
        if (writer != null) {
            writer.close();
        }
    }

    // ---- as a replica

    void onReplicaRequest(NodeId from, long incarnation, RegisterReplicaRequest request) {
        if (replica == null || request.changed() > slots.slotsEpoch()) {
            return; // the requester retries, and this node may be up to date by then
        }
        if (isStale(request)) {
            context.respond(from, incarnation, rejection(request, RegisterReplicaStatus.BEHIND));
            return;
        }
        if (!isUsable()) {
            RegisterReplicaResponse lacking =
                    StorageFailure.getUnlessQuarantined(() -> replica.handleAsLacking(request), failure -> {
                        onUnreadable(failure);
                        return rejection(request, RegisterReplicaStatus.LACKING);
                    });
            context.respond(from, incarnation, lacking);
            return;
        }
        RegisterReplicaResponse response =
                StorageFailure.getUnlessQuarantined(() -> replica.handle(request), failure -> {
                    onUnreadable(failure);
                    return null;
                });
        if (response == null) {
            context.respond(from, incarnation, rejection(request, RegisterReplicaStatus.UNABLE));
            return;
        }
        PlantedBugs bugs = context.bugs();
        if (bugs.has(PlantedBug.SAID_BEFORE_SYNC)) {
            context.respond(from, incarnation, response);
            return;
        }
        replica.whenDurable(() -> context.respond(from, incarnation, response));
    }

    /** Returns true if the requester does not know the last change of the slots. */
    private boolean isStale(RegisterReplicaRequest request) {
        PlantedBugs bugs = context.bugs();
        if (bugs.has(PlantedBug.OLD_SLOTS_READ)) {
            return false;
        }
        return request.changed() < slots.slotsEpoch();
    }

    /**
     * Returns false if this node became a replica node without receiving all registers, because no node had them all, or
     * if it has outlived a majority that was not rebuilt. It must not count then.
     */
    private boolean isUsable() {
        return replica.isComplete() || slots.incomingNodes().contains(context.self());
    }

    /**
     * Accepts, on an operator's command, that this replica cannot be completed. The replica copies what the others
     * still have, and then counts.
     */
    void acceptLoss() {
        if (salvage == null) {
            salvage = new RegisterSalvage(context, id, slots, replica, () -> {
                replica.markComplete();
                salvage = null;
                whenDurable(() -> {});
            });
            salvage.begin();
        }
    }

    /** Cancels the salvage, and returns true if one was in progress. */
    private boolean cancelSalvage() {
        boolean wasRunning = salvage != null;
        if (wasRunning) {
            salvage.cancel();
            salvage = null;
        }
        return wasRunning;
    }

    /**
     * Handles a move that no writer can complete, because a majority of the replicas is lost. If this node is taking
     * over a slot, it copies the registers of the outgoing owner, which may be the last copy. Afterwards it counts
     * toward a majority only if the outgoing owner did, so the move does not change what the slot contributes to any
     * majority.
     *
     * @param task runs once the copy is durable, or when the slots change
     */
    void takeOverSlot(Runnable task) {
        rememberLostMajority();
        List<RegisterSlot> ownSlots = slots.slots().stream()
                .filter(slot -> slot.status() == RegisterSlots.SlotStatus.COMPLETE
                        && slot.owners().contains(context.self()))
                .toList();
        if (replica == null
                || replica.isComplete()
                || ownSlots.isEmpty()
                || !slots.incomingNodes().contains(context.self())) {
            whenDurable(task);
            return;
        }
        afterTakeover = task;
        takeover = new RegisterSalvage(context, id, new RegisterSlots(slots.slotsEpoch(), ownSlots), replica, () -> {
            if (takeover.wereAllSourcesComplete()) {
                replica.markComplete();
            }
            takeover = null;
            whenDurable(task);
        });
        takeover.begin();
    }

    private void cancelTakeover() {
        if (takeover != null) {
            takeover.cancel();
            takeover = null;
            afterTakeover.run();
        }
    }

    /** Marks this node's replica as complete, and runs the task once that is durable. */
    void markComplete(Runnable task) {
        if (replica != null) {
            replica.markComplete();
        }
        whenDurable(task);
    }

    /** Runs the task once the replica's state, including whether it is complete, is on disk. */
    void whenDurable(Runnable task) {
        if (replica == null) {
            task.run();
        } else {
            replica.whenDurable(task);
        }
    }

    /** Returns true if the replica lacks data that no other node can provide. */
    boolean hasLostData() {
        return replica != null && !isUsable();
    }

    private RegisterReplicaResponse rejection(RegisterReplicaRequest request, RegisterReplicaStatus verdict) {
        return new RegisterReplicaResponse(request.request(), id, verdict, Term.NONE, 0, 0, null, List.of(), false, 0);
    }

    // ---- as the writer

    void onWriterRequest(NodeId from, long incarnation, RegisterWriterRequest request, long deadlineNanos) {
        PendingOperation operation = new PendingOperation(from, incarnation, request, deadlineNanos);
        reservations.admit(request, () -> accept(operation), response -> context.respond(from, incarnation, response));
    }

    private void enter(WriterPhase next) {
        check(phase.mayPrecede(next), "the next phase cannot be " + next);
        check(next.hasTerm() == (writer != null), "the writer does not match the next phase, " + next);
        if (next != phase) {
            LOG.debug(
                    "Node {}: the writer of the registers of {} goes from {} to {}; the promised term is {}",
                    context.self(),
                    id,
                    phase,
                    next,
                    replica == null ? Term.NONE : replica.promised());
        }
        phase = next;
    }

    private void check(boolean invariant, String violation) {
        if (!invariant) {
            throw new IllegalStateException("the registers of " + id + " are in phase " + phase + ", but " + violation);
        }
    }

    private void accept(PendingOperation operation) {
        RegisterWriterRequest request = operation.request();
        if (replica == null || !slots.completeNodes().contains(context.self())) {
            reject(operation, "node " + context.self() + " has no complete replica of partition " + id.partition());
        } else if (!isUsable()) {
            whenDurable(() -> respond(operation, RegisterWriterStatus.UNABLE, majorityLostMessage(id)));
        } else if (request.type() != RegisterOperationType.SETTLE && !reachesMajority()) {
            // Not for SETTLE, whose caller takes UNABLE from all replicas to mean that the registers are lost.
            respond(operation, RegisterWriterStatus.UNABLE, noMajorityMessage());
        } else if (awaitingTerm.size() + (writer == null ? 0 : writer.pendingTasks()) >= MAX_WAITING_OPERATIONS) {
            reject(operation, MAX_WAITING_OPERATIONS + " operations on registers of this partition are in flight");
        } else if (phase == WriterPhase.WRITING) {
            execute(operation);
        } else {
            awaitingTerm.add(operation);
            beginTerm();
        }
    }

    /**
     * Returns true if this node can reach a majority. Suspected nodes count as reachable, because busy nodes are
     * suspected too. They stop counting once a term has ended for lack of a majority.
     */
    private boolean reachesMajority() {
        cutOff = cutOff && !slots.isMajority(context::isResponsive);
        PlantedBugs bugs = context.bugs();
        if (bugs.has(PlantedBug.CUT_OFF_WRITER_ACCEPTS)) {
            return true;
        }
        return !cutOff && slots.isMajority(context::isReachable);
    }

    private String blockedMessage() {
        return "too many replica nodes of partition " + id.partition() + " have no space left, or cannot read their"
                + " registers. Check the status of the nodes, and free space on those that are full";
    }

    private String noMajorityMessage() {
        return "node " + context.self() + " cannot reach a majority of the replicas of partition " + id.partition()
                + "; nothing was done. Check the network between the nodes";
    }

    private void execute(PendingOperation operation) {
        check(writer.slots().slotsEpoch() == slots.slotsEpoch(), "a term has outlived its slots");
        scheduleMaintenance();
        RegisterWriterRequest request = operation.request();
        if (request.type() == RegisterOperationType.SETTLE && request.expected() != slots.slotsEpoch()) {
            reject(operation, "the request refers to different slots than node " + context.self() + " knows");
            return;
        }
        if (request.type() == RegisterOperationType.SETTLE) {
            settleRequests.add(operation);
            settle();
            return;
        }
        writer.submit(new RegisterExecution(
                context,
                writer,
                request,
                operation.deadline(),
                () -> respond(operation, RegisterWriterStatus.LOST, blockedMessage()),
                (reply, version, value, age, unappliedAfter, attributes) -> context.respond(
                        operation.from(),
                        operation.incarnation(),
                        new RegisterWriterResponse(
                                request.request(),
                                id,
                                reply,
                                version,
                                value,
                                switch (reply) {
                                    case REFUSED -> "the operation timed out in the queue, or the term ended first";
                                    case UNABLE -> majorityLostMessage(id);
                                    default -> "";
                                },
                                age,
                                unappliedAfter,
                                attributes))));
    }

    static String majorityLostMessage(ReplicaId id) {
        return "a majority of the replicas of the registers of partition " + id.partition()
                + " was lost, so their values are unknown; accept the loss on each node whose status reports it";
    }

    private void reject(PendingOperation operation, String reason) {
        respond(operation, RegisterWriterStatus.REFUSED, reason);
    }

    private void respond(PendingOperation operation, RegisterWriterStatus reply, String reason) {
        context.respond(
                operation.from(),
                operation.incarnation(),
                new RegisterWriterResponse(operation.request().request(), id, reply, 0, reason));
    }

    private void rejectAwaitingTerm(String reason) {
        List<PendingOperation> rejected = List.copyOf(awaitingTerm);
        awaitingTerm.clear();
        rejected.forEach(operation -> reject(operation, reason));
    }

    private void beginTermIfNeeded() {
        if (!slots.completeNodes().contains(context.self())) {
            rejectAwaitingTerm("the slots have changed");
        } else if (!awaitingTerm.isEmpty()) {
            beginTerm();
        }
    }

    /**
     * Begins a term that is higher than all terms that this node has seen. The other replicas learn of it from the
     * writer's first request.
     */
    private void beginTerm() {
        if (phase != WriterPhase.IDLE) {
            return;
        }
        Term term = nextTerm();
        RegisterReplica promisingReplica = replica;
        if (!StorageFailure.runUnlessFull(() -> promisingReplica.promiseTerm(term))) {
            rejectAwaitingTerm("the disk of node " + context.self() + " is full");
            return;
        }
        enter(WriterPhase.PROMISING);
        // The term is on disk before any other node learns of it, so that no term is ever begun twice.
        promisingReplica.whenDurable(() -> {
            if (replica == promisingReplica) {
                onTermDurable();
                return;
            }
            enter(WriterPhase.IDLE);
            if (replica != null) {
                beginTermIfNeeded();
            }
        });
    }

    private Term nextTerm() {
        Term promised = replica.promised();
        long round = Math.max(promised.epoch() == slots.slotsEpoch() ? promised.round() : 0, highestRound) + 1;
        Term next = new Term(slots.slotsEpoch(), round, context.self().value());
        PlantedBugs bugs = context.bugs();
        if (bugs.has(PlantedBug.TERM_REUSED)) {
            return promised.epoch() == next.epoch() && promised.writer() == next.writer() ? promised : next;
        }
        return next;
    }

    private void onTermDurable() {
        boolean isOwnTerm = replica.promised().epoch() == slots.slotsEpoch()
                && replica.promised().writer() == context.self().value();
        if (!isOwnTerm) {
            backOff();
            return;
        }
        writer = new TermWriter(context, replica, id, slots, takeBacklog(), this::onTermEnded);
        enter(WriterPhase.WRITING);
        settled = false;
        maintenanceRuns = 0;
        List<PendingOperation> waiting = List.copyOf(awaitingTerm);
        awaitingTerm.clear();
        waiting.forEach(operation -> {
            if (writer != null) {
                execute(operation);
            } else {
                reject(operation, "another writer has taken over");
            }
        });
        scheduleMaintenance();
    }

    /** Returns the backlog for the term that has just begun. It is that of the previous term if none came between. */
    private WriterBacklog takeBacklog() {
        TermWriter previous = renewing;
        renewing = null;
        Term term = replica.promised();
        if (previous == null
                || previous.term().epoch() != term.epoch()
                || previous.term().round() + 1 != term.round()) {
            return new WriterBacklog();
        }
        previous.backlog().onTermRenewed();
        return previous.backlog();
    }

    private void onTermEnded(TermWriter endedWriter) {
        check(endedWriter == writer, "a term has ended that was not the current one");
        boolean wasDraining = phase == WriterPhase.DRAINING;
        writer = null;
        sweep = null;
        enter(WriterPhase.IDLE);
        cutOff = endedWriter.wasCutOff();
        highestRound = Math.max(
                highestRound, endedWriter.slots().slotsEpoch() == slots.slotsEpoch() ? endedWriter.highestRound() : 0);
        List<PendingOperation> unsettled = List.copyOf(settleRequests);
        settleRequests.clear();
        if (endedWriter.isMajorityLost()) {
            reportLostMajority(unsettled);
        } else {
            unsettled.forEach(
                    operation -> reject(operation, "another writer has taken over, or the slots have changed"));
        }
        if (wasDraining) {
            rejectAwaitingTerm("the term has ended");
        }
        if (endedWriter.wasSuperseded()) {
            backOff();
        }
    }

    /**
     * Tells the driver of a move that no writer can settle the slots. If the move removes a lost slot, this replica first
     * stops counting. Each such move thus costs the complete replicas one of their number, so they never become a majority
     * as the slots get fewer, even if only the writer has taken part in the move.
     */
    private void reportLostMajority(List<PendingOperation> unsettled) {
        if (unsettled.isEmpty()) {
            return;
        }
        if (slots.abandonsSlot() && !StorageFailure.runUnlessFull(replica::markIncomplete)) {
            unsettled.forEach(operation -> reject(operation, "the disk of node " + context.self() + " is full"));
            return;
        }
        whenDurable(() -> unsettled.forEach(
                operation -> respond(operation, RegisterWriterStatus.STANDS, majorityLostMessage(id))));
    }

    /** Backs off because another node is the writer. This node tries again shortly if operations are still waiting. */
    private void backOff() {
        enter(WriterPhase.BACKING_OFF);
        context.schedule(1 + context.random().nextInt(MAX_BACKOFF_NANOS), () -> {
            enter(WriterPhase.IDLE);
            if (replica != null) {
                beginTermIfNeeded();
            }
        });
    }

    // ---- bringing replicas up to date

    private void settle() {
        if (isSettled()) {
            List<PendingOperation> done = List.copyOf(settleRequests);
            settleRequests.clear();
            done.forEach(operation -> context.respond(
                    operation.from(),
                    operation.incarnation(),
                    new RegisterWriterResponse(
                            operation.request().request(), id, RegisterWriterStatus.APPLIED, slots.slotsEpoch(), "")));
        } else if (sweep == null) {
            sweep = new RegisterSweep(context, writer, this::onSweepDone);
            sweep.begin();
        }
    }

    private boolean isSettled() {
        PlantedBugs bugs = context.bugs();
        if (bugs.has(PlantedBug.SLOTS_SETTLED_UNSEEN)) {
            return true;
        }
        if (bugs.has(PlantedBug.SLOT_REMOVED_UNFOLLOWED)) {
            return settled || slots.incomingNodes().isEmpty();
        }
        return settled;
    }

    private void onSweepDone(RegisterSweep finished) {
        sweep = null;
        settled = true;
        if (!finished.isComplete()) {
            writer.backlog().requestSweep();
        }
        settle();
    }

    /**
     * Schedules the writer's maintenance: it repairs replicas that have missed records, and purges tombstones, which
     * requires a later term.
     */
    private void scheduleMaintenance() {
        if (maintenanceScheduled) {
            return;
        }
        maintenanceScheduled = true;
        context.schedule(MAINTENANCE_INTERVAL_NANOS, () -> {
            maintenanceScheduled = false;
            if (writer != null) {
                runMaintenance();
            }
        });
    }

    private void runMaintenance() {
        maintenanceRuns++;
        // A new term would start the sweep again, so that one which outlasts a term could never end.
        if (maintenanceRuns >= MAINTENANCE_RUNS_PER_TERM && writer.backlog().hasTombstones() && sweep == null) {
            renewTermWhenIdle(writer);
            return;
        }
        if (sweep == null) {
            repairAndPurge();
        }
        if (writer != null && (writer.hasOpenPolls() || writer.backlog().hasTombstones())) {
            scheduleMaintenance();
        }
    }

    /** While a replica is away, only a sweep can tell whether the others lack a record, without storing it again. */
    private void repairAndPurge() {
        WriterBacklog backlog = writer.backlog();
        boolean isAnyAway = !slots.replicaNodes().stream().allMatch(context::isResponsive);
        if (backlog.needsSweep() || (isAnyAway && backlog.hasWork(writer.term()))) {
            sweep = new RegisterSweep(context, writer, this::onSweepDone);
            sweep.begin();
        } else {
            writer.workOffBacklog();
        }
    }

    /**
     * Begins the next term without abandoning a task, whose outcome its caller might then never learn. A busy writer is
     * never idle by itself, so new operations are held back until the next term.
     */
    private void renewTermWhenIdle(TermWriter ending) {
        if (writer != ending) {
            return;
        }
        boolean isBusy = writer.pendingTasks() > 0;
        // A term that ends while it drains rejects the waiting operations. A renewal keeps them.
        enter(isBusy ? WriterPhase.DRAINING : WriterPhase.WRITING);
        if (isBusy) {
            writer.whenIdle(() -> renewTermWhenIdle(ending));
        } else {
            renewing = replica.promised().equals(writer.term()) ? writer : null;
            writer.close();
            beginTerm();
        }
    }
}
