package io.whorl.core.coordinate.write;

import io.whorl.api.Outcome;
import io.whorl.core.coordinate.HeldForwards;
import io.whorl.core.coordinate.InFlightRequest;
import io.whorl.core.coordinate.KeySlots;
import io.whorl.core.coordinate.PeerHealth.Fitness;
import io.whorl.core.coordinate.PeerHealth.Stake;
import io.whorl.core.coordinate.PeerNetwork;
import io.whorl.core.coordinate.RequestCompletion;
import io.whorl.core.coordinate.RequestFailures;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.coordinate.write.ForwardedWrite.ForwardedBatch;
import io.whorl.core.coordinate.write.ForwardedWrite.ForwardedPut;
import io.whorl.core.liveness.PeerMonitor;
import io.whorl.core.message.Callback;
import io.whorl.core.message.CrossZoneMessage.DirectAcknowledge;
import io.whorl.core.message.CrossZoneMessage.ZoneRead;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Failure.FailureType;
import io.whorl.core.message.Failure.GeneralFailure;
import io.whorl.core.message.KeyedMutation;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.RejectionReason;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.meter.Counter;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.core.state.ClusterState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Forwards a write to the replica node that is to coordinate it. This happens to a write that this node cannot
 * coordinate as a replica node itself, and to every update. All updates of a key go to the first reachable
 * and responsive one of the {@link KeySlots#updateCoordinators}, even if this node is another replica node. The same holds
 * for {@linkplain OrderedAdd ordered adds}. If that node is overloaded, they wait for it, because another node would first
 * have to claim the role from it. A node that is closing or demoted coordinates them only if no other node will. Any other
 * write goes to a replica node in this node's zone if there is one. If the coordinator of updates is in another zone, or all
 * replica nodes are far away, the write is a {@link CrossZonePut}.
 *
 * <p>The forwarder tries another replica node only if the previous one is known to have done nothing: it rejected the
 * write, or the message was not sent. Two nodes that executed the same write would give it two dots, and so create
 * false siblings. If all replica nodes are unreachable or have rejected a sloppy write, this node coordinates the write
 * itself, as a fallback node.
 *
 * <p>Because a forward that gets no response is never retried, a replica node that is overdue, suspected or quiet is
 * {@linkplain io.whorl.core.coordinate.HeldForwards checked} first. If the node does not respond to the check, a
 * sloppy write skips it, and a write that needs a replica node tries it last. An update skips no node that may only be paused.
 *
 * <p>A replica node rejects the forward if it knows newer slots, or is about to give up its slot. The epoch with that
 * change is then on its way, and the write restarts when it arrives. If the slots change while a replica node is
 * coordinating the write, that node handles the change.
 */
public final class WriteForwarder
        implements InFlightRequest, RequestCompletion.DeadlineListener, HeldForwards.CheckListener {
    /**
     * The failures after which a write that was not applied may still succeed on another replica node, or on this node.
     */
    private static final Set<FailureType> RETRIABLE_ELSEWHERE = EnumSet.of(
            FailureType.QUORUM_UNAVAILABLE, FailureType.OVERLOADED, FailureType.STORAGE_FULL, FailureType.NODE_CLOSED);

    /** The delay before a write restarts if no replica node accepted it and at least one was overloaded. */
    private static final long OVERLOAD_DELAY_NANOS = 50_000_000L;

    private final ShardContext shard;
    private final RequestParameters params;
    private final ForwardedWrite write;
    private final Callback<WriteResult> callback;
    private final Runnable restartAction;
    private final Runnable localCoordinator;
    private final RequestCompletion<WriteResult> completion;
    private final long slotsEpoch;
    private final int required;
    private boolean awaitsEpoch;
    /** Whether a replica node, or the connection to it, was overloaded. */
    private boolean overloaded;

    private final List<NodeId> candidates;
    /** The nodes whose reachability check is in flight. */
    private final List<NodeId> pendingChecks = new ArrayList<>();
    /** Whether the write continues when one of those checks completes. */
    private boolean awaitsCheck;
    /** Whether fallback nodes must be checked too, because a candidate was dropped for being silent. */
    private boolean checksFallbacks;

    private NodeId coordinator;

    private int rejections;
    private String lastRejection = "";
    private Failure lastFailure;

    private WriteForwarder(
            ShardContext shard,
            RequestParameters params,
            ForwardedWrite write,
            Callback<WriteResult> callback,
            Runnable restartAction,
            Runnable localCoordinator) {
        this.shard = shard;
        this.restartAction = restartAction;
        this.localCoordinator = localCoordinator;
        this.slotsEpoch = params.slotsEpoch(shard.state());
        this.required = params.writeQuorum(shard);
        this.params = params;
        this.write = write;
        this.candidates = new ArrayList<>(params.slots(shard).readSlotCount());

        this.callback = callback;
        this.completion = new RequestCompletion<>(shard, callback);
    }

    /**
     * Forwards a write to the first replica node that accepts it.
     *
     * @param restartAction restarts the write with the shard's current cluster state; called only if nothing was
     *     applied
     * @param localCoordinator coordinates the write on this node's replica, when this node is the next candidate; null
     *     if this node cannot coordinate it
     */
    public static void begin(
            ShardContext shard,
            RequestParameters params,
            Mutation write,
            Callback<WriteResult> callback,
            Runnable restartAction,
            Runnable localCoordinator) {
        if (write.needsFirstReplica() && !shard.zone().isEmpty() && !params.isLocal()) {
            beginInZone(shard, params, write, callback, restartAction, localCoordinator);
            return;
        }
        // A plain add gains more from a relay by its coordinator, which a CrossZonePut would rule out.
        ForwardedWrite forwarded = !write.adds() && areReplicasDistant(shard, params)
                ? new CrossZonePut(shard, write, null)
                : new ForwardedPut(write);
        new WriteForwarder(shard, params, forwarded, callback, restartAction, localCoordinator).run();
    }

    private static boolean areReplicasDistant(ShardContext shard, RequestParameters params) {
        if (!shard.peers().hasDistantPeers()) {
            return false;
        }
        List<NodeId> nearest = params.keySlots(shard).nearestReaders();
        return !nearest.isEmpty() && shard.peers().isDistant(nearest.get(0));
    }

    private static void beginInZone(
            ShardContext shard,
            RequestParameters params,
            Mutation write,
            Callback<WriteResult> callback,
            Runnable restartAction,
            Runnable localCoordinator) {
        Consumer<ZoneRead> forward = read -> new WriteForwarder(
                        shard, params, new CrossZonePut(shard, write, read), callback, restartAction, localCoordinator)
                .run();
        if (PriorRead.wouldCrossBack(shard, params, write)) {
            PriorRead.readOwnZone(shard, params, callback, forward);
        } else {
            forward.accept(null);
        }
    }

    /**
     * Forwards a write for a {@link ZoneRelay}.
     *
     * @param takeBack runs instead of the callback if the target has not executed the write, and never will
     */
    static void relay(
            ShardContext shard,
            RequestParameters params,
            CrossZonePut write,
            NodeId target,
            Callback<WriteResult> callback,
            Runnable takeBack) {
        WriteForwarder forwarder = new WriteForwarder(shard, params, write, callback, takeBack, takeBack);
        forwarder.candidates.add(target);
        forwarder.candidates.add(shard.self());
        forwarder.completion.setDeadline(params.deadlineNanos(), forwarder);
        forwarder.tryNext();
    }

    /**
     * Forwards a batch to the first replica node that accepts it.
     *
     * @param params must be strict
     * @param restartAction restarts the batch with the shard's current cluster state; called only if nothing was
     *     applied
     */
    public static void begin(
            ShardContext shard,
            RequestParameters params,
            List<KeyedMutation> batch,
            Callback<WriteResult> callback,
            Runnable restartAction) {
        new WriteForwarder(shard, params, new ForwardedBatch(batch), callback, restartAction, null).run();
    }

    private void run() {
        KeySlots keySlots = params.keySlots(shard);
        ReplicaSlots slots = keySlots.slots();
        List<NodeId> readers = write.needsFirstReplica() ? keySlots.updateCoordinators() : keySlots.nearestReaders();
        int responsive = 0;
        for (int i = 0; i < readers.size(); i++) {
            NodeId replicaNode = readers.get(i);
            if (replicaNode.equals(shard.self())) {
                if (localCoordinator != null && !shard.roles().isResigning()) {
                    candidates.add(responsive++, replicaNode);
                }
            } else if (shard.isReachable(replicaNode)) {
                boolean tryLast = write.needsFirstReplica() && shard.peers().fitness(replicaNode) == Fitness.STALLING;
                candidates.add(tryLast ? candidates.size() : responsive++, replicaNode);
            }
        }
        if (write.needsFirstReplica()) {
            moveDemotedLast(responsive);
        }
        if (localCoordinator != null && shard.roles().isResigning()) {
            candidates.add(shard.self());
        }
        // This node would coordinate the write itself if it were not about to give up its slot.
        awaitsEpoch = slots.isReader(shard.self())
                && shard.hasStopped(params.replicaId().partition());
        completion.setDeadline(params.deadlineNanos(), this);
        checkCandidates();
        sortCandidates();
        tryNext();
    }

    /** Reorders the first {@code count} candidates. */
    private void moveDemotedLast(int count) {
        int end = count;
        for (int i = count - 1; i >= 0; i--) {
            if (shard.peers().isDemoted(candidates.get(i))) {
                candidates.add(--end, candidates.remove(i));
            }
        }
    }

    private void sortCandidates() {
        if (!write.needsFirstReplica()) {
            shard.peers()
                    .monitor()
                    .sort(candidates, candidates.size(), params.replicaId().partition());
        }
    }

    private void checkCandidates() {
        for (int i = 0; i < candidates.size(); i++) {
            NodeId candidate = candidates.get(i);
            if (candidate.equals(shard.self()) || !shard.heldForwards().holdIfNeeded(candidate, params, this)) {
                continue;
            }
            if (mayFallBack() && shard.peers().mayPassOver(candidate, Stake.VISIBILITY) && !mayHaveRole(candidate)) {
                // The check continues without this write. A response shows later writes that the node is back.
                candidates.remove(i--);
                checksFallbacks = true;
            } else {
                pendingChecks.add(candidate);
            }
        }
        limitWaitForChecks();
    }

    /**
     * This node counts toward the quorum of a fallback write only if fewer than N reachable fallback nodes precede it.
     * If replica nodes have fallen silent, those fallback nodes may have too, so they are checked once before the write
     * relies on them.
     */
    private void checkFallbacks() {
        checksFallbacks = false;
        List<NodeId> preceding = FallbackPut.precedingFallbacks(shard, params);
        if (preceding.size() >= params.slots(shard).readSlotCount()) {
            for (NodeId fallback : preceding) {
                if (shard.heldForwards().holdIfNeeded(fallback, params, this)) {
                    pendingChecks.add(fallback);
                }
            }
            limitWaitForChecks();
        }
    }

    private void limitWaitForChecks() {
        long halfTime = params.remainingNanos(shard) / 2;
        if (!pendingChecks.isEmpty() && halfTime < PeerMonitor.MAX_CHECK_NANOS) {
            shard.schedule(halfTime, () -> List.copyOf(pendingChecks).forEach(node -> endCheck(node, false)));
        }
    }

    private boolean mayFallBack() {
        return !params.strict() && !write.needsReplicas();
    }

    /** Returns true if this write is an update that would be concurrent with those of the node if it fell back. */
    private boolean mayHaveRole(NodeId node) {
        return write.needsFirstReplica() && !shard.peers().mayPassOver(node, Stake.ORDER);
    }

    @Override
    public void onChecked(NodeId node, boolean responded) {
        endCheck(node, responded || keepsPlaceWhileSlow(node));
    }

    /**
     * A node of an older release neither claims nor grants the role of coordinator. While a replica is on such a node, passing
     * over a node that is only slow could give the key two coordinators.
     */
    private boolean keepsPlaceWhileSlow(NodeId node) {
        PeerNetwork peers = shard.peers();
        return write.needsFirstReplica()
                && shard.isReachable(node)
                && !peers.mayPassOver(node, Stake.RESPONSE)
                && candidates.stream()
                        .anyMatch(other -> !other.equals(shard.self())
                                && peers.isConnected(other)
                                && !peers.supportsWriteOrder(other));
    }

    private void endCheck(NodeId node, boolean isUsable) {
        if (completion.isDeregistered() || !pendingChecks.remove(node)) {
            return;
        }
        if (!isUsable && candidates.remove(node)) {
            if (mayHaveRole(node)) {
                candidates.add(node);
                if (shard.heldForwards().holdIfNeeded(node, params, this)) {
                    pendingChecks.add(node);
                }
            } else if (mayFallBack()) {
                checksFallbacks = true;
            } else {
                candidates.add(node);
            }
        }
        if (awaitsCheck) {
            tryNext();
        }
    }

    @Override
    public void onStillUnchecked() {
        if (awaitsCheck && !completion.isDeregistered() && !candidates.isEmpty()) {
            sortCandidates();
            if (!pendingChecks.contains(candidates.get(0))) {
                tryNext();
            }
        }
    }

    private void awaitCheck() {
        coordinator = null;
        awaitsCheck = true;
        completion.reregister(this);
    }

    private void fallBack(Mutation put) {
        if (checksFallbacks) {
            checkFallbacks();
        }
        if (pendingChecks.isEmpty()) {
            completion.deregister();
            FallbackPut.begin(shard, params, put, callback);
        } else {
            awaitCheck();
        }
    }

    private void tryNext() {
        awaitsCheck = false;
        while (!candidates.isEmpty() && !(overloaded && write.needsFirstReplica())) {
            if (pendingChecks.contains(candidates.get(0))) {
                awaitCheck();
                return;
            }
            coordinator = candidates.remove(0);
            if (coordinator.equals(shard.self())) {
                completion.deregister();
                localCoordinator.run();
                return;
            }
            long number = completion.registerForward(this);
            ReplicaMessage forward = write.message(
                    coordinator,
                    number,
                    params,
                    params.remainingNanos(shard),
                    shard.timestamps().highestReturned());

            SendResult result = shard.forward(coordinator, forward, params);
            if (result == SendResult.SENT) {
                shard.meters().add(Counter.FORWARDS);
                return;
            }
            overloaded |= result == SendResult.FULL;
        }
        coordinator = null;
        if (awaitsEpoch) {
            // If nothing was sent, the request is not registered yet, and would not be notified of the new epoch.
            completion.reregister(this);
            return;
        }
        // A write that needs replicas fails like a strict one if any replica has responded.
        // Otherwise FallbackPut explains why it is rejected.
        boolean fallsBack =
                mayFallBack() || (!params.strict() && !overloaded && rejections == 0 && !write.isOrderedAdd());
        // On a fallback node, an update would be concurrent with those of the replica node that has rejected it.
        if (fallsBack
                && !(write.needsFirstReplica() && (overloaded || rejections > 0))
                && write.plain() instanceof ForwardedPut put) {
            fallBack(put.write());
        } else if (overloaded) {
            shard.schedule(OVERLOAD_DELAY_NANOS, this::restart);
        } else if (lastFailure != null) {
            fail(lastFailure);
        } else if (rejections == 0) {
            fail(RequestFailures.namingQuarantine(
                    shard, params, RequestFailures.unavailable(params, required, 0, "the write")));
        } else {
            fail(RequestFailures.rejected(required, "the write", rejections, lastRejection));
        }
    }

    private void restart() {
        if (!completion.isDeregistered()) {
            completion.deregister();
            restartAction.run();
        }
    }

    @Override
    public void onResponse(NodeId from, ReplicaMessage response) {
        if (completion.isDeregistered()) {
            return;
        }
        if (response instanceof DirectAcknowledge direct) {
            if (write instanceof CrossZonePut put && put.count(from, direct, params)) {
                succeed(direct.result());
            }
        } else if (from.equals(coordinator)) {
            onCoordinatorResponse(from, response);
        }
    }

    private void succeed(ReplicaMessage.ForwardDone done) {
        completion.deregister();
        completion.succeed(new WriteResult(done.history(), done.timestamp(), done.total()));
    }

    private void onCoordinatorResponse(NodeId from, ReplicaMessage response) {
        if (response instanceof ReplicaMessage.ForwardDone done) {
            succeed(done);
        } else if (response instanceof ReplicaMessage.ReadResponse current) {
            completion.deregister();
            completion.succeed(WriteResult.notApplied(current.record().fill(current.bases())));
        } else if (response instanceof ReplicaMessage.ForwardFailed failed) {
            onForwardFailed(from, failed.failure());
        } else if (response instanceof ReplicaMessage.RequestRejected rejection) {
            if (rejection.reason() == RejectionReason.TOO_LATE) {
                fail(unknownOutcome("node " + from + " cannot determine whether it has already executed the write"));
            } else if (rejection.reason() == RejectionReason.BUCKET_MISMATCH) {
                fail(RequestFailures.bucketMismatch("node " + from + ": " + rejection.detail()));
            } else {
                overloaded |= rejection.reason() == RejectionReason.OVERLOADED;
                awaitsEpoch |= rejection.reason() == RejectionReason.STALE_EPOCH
                        || rejection.reason() == RejectionReason.MOVING;
                if (rejection.reason() != RejectionReason.CLOSING) {
                    giveUpLastResort();
                }
                if (rejection.reason() == RejectionReason.STALE_EPOCH) {
                    // The remaining candidates are outdated. The write restarts when the new epoch arrives.
                    candidates.clear();
                }
                onRejected("node " + from + " responded with " + rejection.reason() + " (" + rejection.detail() + ")");
            }
        }
    }

    @Override
    public void onStateChanged(ClusterState state) {
        if (completion.isDeregistered() || coordinator != null) {
            return;
        }
        if (params.slotsEpoch(state) != slotsEpoch || params.checkDropped(state).isPresent()) {
            shard.meters().add(Counter.REQUESTS_PLANNED_ANEW);
            completion.deregister();
            restartAction.run();
        }
    }

    private void onForwardFailed(NodeId from, Failure failure) {
        if (RequestFailures.isTooLate(failure)) {
            onTooLate(failure);
        } else if (failure.outcome() == Outcome.NOT_APPLIED && RETRIABLE_ELSEWHERE.contains(failure.kind())) {
            lastFailure = failure;
            if (!params.strict() && failure.kind() != FailureType.NODE_CLOSED) {
                giveUpLastResort();
            }
            overloaded |= failure.kind() == FailureType.OVERLOADED;
            onRejected("node " + from + " responded with " + failure.kind() + " (" + failure.detail() + ")");
        } else {
            fail(failure);
        }
    }

    /**
     * A node whose clock has jumped ahead takes a write to be late. Its response has corrected this node's bound of that clock,
     * so the next attempt is in time. The node is healthy, and a write that fell back would be missing from the next read.
     */
    private void onTooLate(Failure failure) {
        if (params.isTooLate(shard) || params.remainingNanos(shard) <= OVERLOAD_DELAY_NANOS) {
            fail(failure);
        } else {
            restart();
        }
    }

    /** A closing node must not coordinate an update while another node can, because that node would pass over it. */
    private void giveUpLastResort() {
        if (write.needsFirstReplica() && shard.roles().isResigning()) {
            candidates.remove(shard.self());
        }
    }

    private void onRejected(String reason) {
        rejections++;
        lastRejection = reason;
        if (params.checkDropped(shard.state()).isPresent()) {
            restart(); // fails the write, which would otherwise end as a hint that nothing can deliver
            return;
        }
        tryNext();
        // The awaited epoch may have arrived while the response was in flight, and there is no second notification.
        onStateChanged(shard.state());
    }

    @Override
    public void onDisconnected(NodeId node) {
        if (node.equals(coordinator)) {
            fail(unknownOutcome("the connection to node " + node + ", which coordinates it, was lost"));
        }
    }

    @Override
    public boolean awaits(NodeId node) {
        return !completion.isDeregistered() && node.equals(coordinator);
    }

    @Override
    public void abort(FailureType kind, String detail) {
        fail(new GeneralFailure(kind, Outcome.UNKNOWN, 0, required, detail));
    }

    private Failure unknownOutcome(String reason) {
        return new GeneralFailure(
                FailureType.REPLICAS_FAILED, Outcome.UNKNOWN, 0, required, "the write was forwarded, but " + reason);
    }

    @Override
    public void onDeadline() {
        if (coordinator != null) {
            shard.peers().onTimeout(coordinator);
            fail(RequestFailures.timedOut(0, required, "the forwarded write"));
        } else if (awaitsCheck) {
            fail(RequestFailures.namingQuarantine(
                    shard, params, RequestFailures.unavailable(params, required, 0, "the write")));
        } else {
            fail(RequestFailures.rejected(required, "the write", rejections, lastRejection));
        }
    }

    private void fail(Failure failure) {
        if (!completion.isDeregistered()) {
            completion.deregister();
            completion.fail(failure);
        }
    }
}
