package io.whorl.core.coordinate.read;

import io.whorl.api.Outcome;
import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.congestion.Backoff;
import io.whorl.core.coordinate.FallbackOrder;
import io.whorl.core.coordinate.HandoverCheck;
import io.whorl.core.coordinate.InFlightRequest;
import io.whorl.core.coordinate.KeySlots;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.RequestCompletion;
import io.whorl.core.coordinate.RequestFailures;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.liveness.PeerMonitor;
import io.whorl.core.message.Callback;
import io.whorl.core.message.CrossZoneMessage.ZoneRead;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Failure.FailureType;
import io.whorl.core.message.Failure.GeneralFailure;
import io.whorl.core.message.RejectionReason;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.meter.Counter;
import io.whorl.core.quorum.QuorumVerdict;
import io.whorl.core.quorum.ReadTally;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.QuarantinedException;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.core.state.ClusterState;
import io.whorl.core.version.Dot;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Coordinates a get. Of the first N reachable nodes in the preference list, the coordinator asks the R nearest and
 * merges their responses. One of them is asked for values; the others send only dots and context, like a digest read. A
 * strict get asks only replica nodes, and of a moving slot only the outgoing owner. A local get is a strict get of the
 * slots in this node's zone.
 *
 * <pre>
 * ASKING           responses are counted
 *     a node rejects, or disconnects           → ASKING the next node in the list, which may have hints
 *     a node is late                           → ASKING one more node, or another node for the values
 *     R have responded, a value is missing     → ASKING a node that reported its dot for the value
 *     no such node can send the value          → BACKING_OFF
 *     R have responded, all values are here    → FINISHED: the caller is notified, and stale replicas are repaired
 *     a slot is about to move, or has moved    → AWAITING_EPOCH
 *     too few nodes can respond                → BACKING_OFF if a node is overloaded or catching up, else FINISHED
 * AWAITING_EPOCH   as ASKING, but too few responses do not fail the read: the epoch with the new slots is on its way
 *     a {@link HandoverCheck} succeeds         → ASKING, from the beginning, and a slot that is about to move responds
 * BACKING_OFF      the read pauses, so that overloaded nodes can recover and replicas catch up ({@link CatchUpForecast})
 *     the backoff is over                      → ASKING, from the beginning
 * in any phase but FINISHED
 *     the shard learns of newer slots          → ASKING, from the beginning
 *     the deadline passes                      → FINISHED
 * </pre>
 *
 * <p>Why it is safe:
 *
 * <ul>
 *   <li>Any R of the first N nodes overlap with every write quorum of the same slots. Responses from before a change of
 *       the slots, or from before an actor retirement, do not count.
 *   <li>Every response is filled with what its replica had seen, so even an absent key shows which values were deleted.
 *   <li>A fallback node without a hint is never taken to mean that the key is absent. Fallback nodes count in place of
 *       a late replica node only if that node is silent altogether, or if half of the timeout has passed
 *       ({@link ReadTally}).
 * </ul>
 *
 * <p>A read that only asks whether the key exists takes the same steps, but asks no node for values. It repairs no
 * replica, because its record lacks the values.
 *
 * <p>A read that takes longer than the usual latency is hedged, up to {@value #MAX_HEDGES} times and within the
 * budget of the {@link PeerMonitor} ("The Tail at Scale", CACM 2013). A response that is far later than that may have been lost, and is
 * requested again.
 *
 * <p>Source: docs/internals/replication.md, "Get"; Dynamo, SOSP 2007, section 4.6.
 */
public final class QuorumGet<T> implements InFlightRequest, RequestCompletion.DeadlineListener {
    private static final int MAX_HEDGES = 2;

    private static final Set<FailureType> FATAL_FAILURES =
            EnumSet.of(FailureType.BUCKET_MISMATCH, FailureType.NODE_CLOSED, FailureType.STORAGE_FAILURE);

    private static final ResultMapper<ReadResult> FOR_CALLER =
            (shard, params, merged, responses) -> result(shard, params, merged);
    private static final ResultMapper<Record> FOR_WRITE = (shard, params, merged, responses) -> merged;
    private static final ResultMapper<ReadResult> FOR_PRESENCE =
            (shard, params, merged, responses) -> result(shard, params, merged.withheld());

    /** Converts the merged record into the result of the read. */
    private interface ResultMapper<T> {
        T map(ShardContext shard, RequestParameters params, Record merged, ReadResponses responses);
    }

    private enum GetPhase {
        ASKING,
        AWAITING_EPOCH,
        BACKING_OFF,
        FINISHED
    }

    private final ShardContext shard;
    private final RequestParameters params;
    private final Callback<T> callback;
    private final RequestCompletion<T> completion;
    private final ResultMapper<T> resultMapper;
    private final RetirementState retirementsAtStart;
    private final ReadResponses responses = new ReadResponses();
    private ReplicaSlots slots;
    private List<NodeId> replicaNodes = List.of();
    private long slotsEpoch;
    private GetPhase phase = GetPhase.ASKING;
    private List<NodeId> candidates;
    private long number;

    private ReadTally tally;
    private NodeId valueSource;
    private int hedges;
    private int failovers;
    private long startedAt;
    private long hedgeDueAt;
    private Lane.Timer timer;
    private String lastRejection = "";
    private String bucketMismatch;
    /** Whether a node, or the connection to it, was overloaded. */
    private boolean overloaded;
    /** A node whose replica is catching up after a power loss; null if there is none. */
    private NodeId catchingUp;

    /** Null unless a replica has rejected a local get because it has stopped serving reads. */
    private HandoverCheck handover;

    private long backoffNanos;

    private QuorumGet(
            ShardContext shard, RequestParameters params, ResultMapper<T> resultMapper, Callback<T> callback) {
        this.shard = shard;
        this.params = params;
        this.resultMapper = resultMapper;
        this.callback = callback;
        this.completion = new RequestCompletion<>(shard, callback);
        this.retirementsAtStart = shard.state().retirement();
    }

    /** Coordinates a read. */
    public static void begin(ShardContext shard, RequestParameters params, Callback<ReadResult> callback) {
        new QuorumGet<>(shard, params, FOR_CALLER, callback).run();
    }

    /** Coordinates a read that finds out whether the key exists. The siblings of the result have no values. */
    public static void readPresence(ShardContext shard, RequestParameters params, Callback<ReadResult> callback) {
        new QuorumGet<>(shard, params, FOR_PRESENCE, callback).run();
    }

    /**
     * Reads the key's whole record, including expired values, for a write that follows. That write takes the place of
     * read repair.
     */
    public static void readRecord(ShardContext shard, RequestParameters params, Callback<Record> callback) {
        new QuorumGet<>(shard, params, FOR_WRITE, callback).run();
    }

    /** Reads the key for a write that a node in another zone is to coordinate. That node fetches the values if it must. */
    public static void readZone(ShardContext shard, RequestParameters params, Callback<ZoneRead> callback) {
        long epoch = shard.epoch();
        long readAt = shard.clock().lower();
        boolean withValues = params.bucket().options().counters();
        ResultMapper<ZoneRead> mapper = (sameShard, sameParams, merged, responses) ->
                new ZoneRead(epoch, readAt, responses.nodes(), withValues ? merged : merged.withheld());
        new QuorumGet<>(shard, params, mapper, callback).run();
    }

    /** Returns true if a write cannot succeed either after a read has failed in this way. */
    public static boolean isFatal(Failure failure) {
        return FATAL_FAILURES.contains(failure.kind());
    }

    private static ReadResult result(ShardContext shard, RequestParameters params, Record merged) {
        ReadResult result = ReadResult.of(merged, params.bucket().options(), shard.clock()::lower);
        shard.timestamps().onReturned(result, shard.lane().wallMillis());
        return result;
    }

    private boolean isPresenceOnly() {
        return resultMapper == FOR_PRESENCE;
    }

    /** Returns true if {@link #readZone} has started this read. */
    private boolean isZoneRead() {
        return resultMapper != FOR_CALLER && resultMapper != FOR_PRESENCE && resultMapper != FOR_WRITE;
    }

    /** The responses of a zone read count toward a quorum of all zones, so its replicas must have caught up with all. */
    private boolean needsOnlyOwnZone() {
        return params.isLocal() && !isZoneRead();
    }

    private void run() {
        plan();
        if (candidates.size() < tally.required()) {
            callback.onFailure(unavailable());
            return;
        }
        startedAt = shard.now();
        if (timeoutNanos() <= 0) {
            // Another request started this read too late. A timer would fail it only when the lane gets to that timer.
            callback.onFailure(RequestFailures.timedOut(0, tally.required(), "the read"));
            return;
        }

        number = completion.register(this, params.deadlineNanos(), this);
        if (params.origin() != null && params.origin().read() != null) {
            countEarlier(params.origin().read());
        }
        askInitialNodes();
    }

    /**
     * Counts the responses that the origin of a write has collected. Within one epoch, neither slots nor actors have
     * changed since. One response is left to this node, which has the values.
     */
    private void countEarlier(ZoneRead read) {
        for (NodeId node : read.epoch() == shard.epoch() ? read.nodes() : List.<NodeId>of()) {
            if (tally.responded() + 1 < tally.required() && !node.equals(shard.self()) && candidates.remove(node)) {
                tally.ask(node, isReplicaNode(node));
                addResponse(node, read.record());
            }
        }
    }

    /** Returns the time that the read had when it started. */
    private long timeoutNanos() {
        return params.deadlineNanos() - startedAt;
    }

    private long maxHedgeDelayNanos() {
        return PeerMonitor.failoverNanos(timeoutNanos());
    }

    private void plan() {
        ClusterState state = shard.state();
        KeySlots keySlots = params.keySlots(shard);
        slots = keySlots.slots();
        slotsEpoch = params.slotsEpoch(state);
        responses.clear();
        valueSource = null;
        hedges = 0;
        phase = GetPhase.ASKING;
        overloaded = false;
        catchingUp = null;
        tally = ReadTally.of(params.readQuorum(shard));
        replicaNodes = slots.readers();
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.FILLING_REPLICA_READ)) {
            replicaNodes = slots.writers();
        }
        if (bugs.has(PlantedBug.LOCAL_READ_IGNORES_MOVE)) {
            replicaNodes = params.isLocal() ? PlantedReaders.ownersAfterMove(slots) : replicaNodes;
        }
        candidates = new ArrayList<>(replicaNodes.size() + keySlots.fallbacks().size());
        addCandidates(replicaNodes);
        if (!params.strict()) {
            addCandidates(FallbackOrder.of(shard, keySlots));
        }
    }

    private void addCandidates(List<NodeId> nodes) {
        for (int i = 0; i < nodes.size(); i++) {
            NodeId node = nodes.get(i);
            if (isAvailable(node)) {
                candidates.add(node);
            }
        }
    }

    private Failure unavailable() {
        return RequestFailures.namingQuarantine(
                shard, params, RequestFailures.unavailable(params, tally.required(), candidates.size(), "the read"));
    }

    @Override
    public void onStateChanged(ClusterState state) {
        if (phase != GetPhase.FINISHED) {
            params.onStateChanged(state, slotsEpoch, this::fail, this::restart);
        }
    }

    private void restart() {
        shard.meters().add(Counter.REQUESTS_PLANNED_ANEW);
        if (timer != null) {
            timer.cancel();
        }
        number = completion.reregister(this);
        plan();
        if (candidates.size() < tally.required()) {
            fail(unavailable());
        } else {
            askInitialNodes();
        }
    }

    /**
     * Asks R of the first N available nodes; any R of them overlap with every write quorum. The rest of those N are
     * next in line if a node is late or fails.
     */
    private void askInitialNodes() {
        ReadOrder.sort(
                shard,
                candidates,
                Math.min(slots.readSlotCount(), candidates.size()),
                params.replicaId().partition());
        for (int asked = tally.responded(); asked < tally.required() && !candidates.isEmpty(); asked++) {
            ask(candidates.remove(0));
        }
        decide();
        scheduleHedge(0);
    }

    /** Returns true if the node can be asked. This node does not ask itself while its replica is quarantined. */
    private boolean isAvailable(NodeId node) {
        boolean isSelf = node.equals(shard.self());
        return isSelf ? shard.replica(params.replicaId()).isPresent() || !isReplicaNode(node) : shard.isReachable(node);
    }

    private boolean isReplicaNode(NodeId node) {
        return replicaNodes.contains(node);
    }

    /**
     * Asks a node, and requests values unless another node already provides them. If the node cannot be asked, asks the
     * next one.
     */
    private void ask(NodeId node) {
        tally.ask(node, isReplicaNode(node));
        if (node.equals(shard.self())) {
            readLocally();
            return;
        }
        boolean withValues = valueSource == null && !isPresenceOnly();
        if (send(node, withValues)) {

            if (withValues) {
                valueSource = node;
            }
        } else {
            // The node may have begun to close since the quorum was computed.
            tally.requireAtMost(params.readQuorum(shard));
            replace(node);
        }
    }

    private boolean send(NodeId node, boolean withValues) {
        ReplicaMessage.Read read = new ReplicaMessage.Read(
                number,
                params.replicaId(),
                params.bucket().fingerprint(),
                params.key(),
                // Subtotals are small, and under load replicas differ too often to fetch them in a second round.
                withValues || params.bucket().options().counters(),
                params.strict(),
                params.remainingNanos(shard),
                isPresenceOnly(),
                HandoverCheck.isConfirmed(handover),
                needsOnlyOwnZone());
        SendResult result = shard.send(node, read);
        overloaded |= result == SendResult.FULL;
        return result == SendResult.SENT;
    }

    private void readLocally() {
        try {
            readLocalCopy();
        } catch (QuarantinedException e) {
            lastRejection = e.getMessage();
            replace(shard.self());
        }
    }

    private void readLocalCopy() {
        NodeId self = shard.self();
        Optional<Replica> localReplica = shard.replica(params.replicaId());
        if (!isReplicaNode(self)) {
            addResponse(self, shard.hints().read(params.replicaId(), params.key()));
        } else if (shard.hasStopped(params.replicaId().partition()) && !HandoverCheck.isConfirmed(handover)) {
            onStopped(self, "this node's slot is about to move");
        } else if (localReplica.isEmpty()) {
            lastRejection = "this node's replica is not complete";
            replace(self);
        } else if (params.strict() && !localReplica.get().servesStrictReads(needsOnlyOwnZone())) {
            lastRejection = localReplica.get().unhealthyReason();
            catchingUp = self;
            replace(self);
        } else if (isPresenceOnly()) {
            addResponse(self, localReplica.get().presence(params.key()).filled());
        } else {
            addResponse(self, localReplica.get().excerpt(params.key()).filled());
            valueSource = self;
        }
    }

    private void addResponse(NodeId from, Record filled) {
        Record record = filled;
        boolean knowsKey = !filled.isEmpty();
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.HIDDEN_BEFORE_JOIN)) {
            record = PlantedEarlyExpiry.withoutExpired(filled, shard.clock().lower());
        }
        if (bugs.has(PlantedBug.FALLBACK_SAYS_ABSENT)) {
            knowsKey = true;
        }
        responses.add(from, record);
        callback.onValuesHeld(Sibling.valueBytes(record.siblings()));
        tally.respond(from, knowsKey);
    }

    /** Marks a node as failed, and asks the next node in the list in its place. */
    private void replace(NodeId node) {
        boolean wasOutstanding = tally.fail(node);
        responses.onFailed(node);
        if (node.equals(valueSource)) {
            valueSource = null;
        }
        if (wasOutstanding) {
            askNext();
        }
    }

    /** Records that a node will not respond, because the owner of its slot in the next epoch will. */
    private void postpone(NodeId node, String reason) {
        phase = phase == GetPhase.ASKING ? GetPhase.AWAITING_EPOCH : phase;
        lastRejection = reason;
        tally.postpone(node);
        responses.onFailed(node);
        if (node.equals(valueSource)) {
            valueSource = null;
        }
    }

    private void onStopped(NodeId node, String reason) {
        postpone(node, reason);
        // The responses of a zone read count toward a quorum of all zones, about which the check says nothing.
        if (!isZoneRead()) {
            handover = HandoverCheck.forRead(shard, params, handover, this::restart);
        }
        askNext();
    }

    private boolean askNext() {
        for (int i = 0; i < candidates.size(); i++) {
            if (isAvailable(candidates.get(i))) {
                ask(candidates.remove(i));
                return true;
            }
        }
        return false;
    }

    @Override
    public void onResponse(NodeId from, ReplicaMessage response) {
        if (phase == GetPhase.FINISHED) {
            return;
        }
        if (response instanceof ReplicaMessage.ReadResponse read) {
            addResponse(from, read.record().fill(read.bases()));
        } else if (response instanceof ReplicaMessage.RequestRejected rejection) {
            onRejected(from, rejection);
        }
        decide();
    }

    private void onRejected(NodeId from, ReplicaMessage.RequestRejected rejection) {
        String reason = "node " + from + " responded with " + rejection.reason() + " (" + rejection.detail() + ")";
        if (rejection.reason() == RejectionReason.STALE_EPOCH) {
            // No other node is asked: it may reject the read for the same reason.
            postpone(from, reason);
        } else if (rejection.reason() == RejectionReason.MOVING) {
            onStopped(from, reason);
        } else {
            lastRejection = reason;
            overloaded |= rejection.reason() == RejectionReason.OVERLOADED;
            catchingUp = rejection.reason() == RejectionReason.NOT_CAUGHT_UP ? from : catchingUp;
            bucketMismatch = rejection.reason() == RejectionReason.BUCKET_MISMATCH
                    ? "node " + from + ": " + rejection.detail()
                    : bucketMismatch;
            replace(from);
        }
    }

    @Override
    public boolean awaits(NodeId node) {
        return !completion.isCallerNotified() && (tally.isOutstanding(node) || responses.isFetchingFrom(node));
    }

    @Override
    public void onDisconnected(NodeId node) {
        if (phase != GetPhase.FINISHED) {
            tally.requireAtMost(params.readQuorum(shard));
            replace(node);
            decide();
        }
    }

    private void decide() {
        QuorumVerdict verdict = phase == GetPhase.FINISHED ? QuorumVerdict.WAITING : tally.verdict();
        while (verdict == QuorumVerdict.IMPOSSIBLE && askNext()) {
            // None of the nodes asked so far knows the key, but a node further down the list may.
            verdict = tally.verdict();
        }
        if (verdict == QuorumVerdict.WAITING
                || (verdict == QuorumVerdict.IMPOSSIBLE && phase == GetPhase.AWAITING_EPOCH)) {
            return;
        }
        if (verdict == QuorumVerdict.IMPOSSIBLE && bucketMismatch == null && isShortageTemporary()) {
            backOff();
            return;
        }
        if (verdict == QuorumVerdict.IMPOSSIBLE) {
            fail(bucketMismatch == null ? quorumFailure() : RequestFailures.bucketMismatch(bucketMismatch));
            return;
        }
        Record merged = responses.merged();
        if (merged.isComplete() || isPresenceOnly()) {
            finish(merged);
        } else if (!isAwaited(valueSource) || shard.isInOtherZone(valueSource)) {
            fetchValues(merged);
        }
    }

    private boolean isShortageTemporary() {
        return overloaded
                || (catchingUp != null
                        && !isZoneRead()
                        && CatchUpForecast.isWorthWaiting(
                                shard, params, catchingUp, Backoff.OVERLOAD.nextDelay(backoffNanos)));
    }

    /** Restarts the read after a backoff. */
    private void backOff() {
        if (phase == GetPhase.BACKING_OFF) {
            return;
        }
        phase = GetPhase.BACKING_OFF;
        if (timer != null) {
            timer.cancel();
        }
        backoffNanos = Backoff.OVERLOAD.nextDelay(backoffNanos);
        timer = shard.schedule(backoffNanos, this::restart);
    }

    /**
     * Returns the failure of a read that has too few responses, or only responses from fallback nodes without a hint.
     */
    private Failure quorumFailure() {
        return tally.responded() < tally.required()
                ? RequestFailures.replicasFailed(tally, lastRejection)
                : RequestFailures.noReplicaNode(tally.required(), lastRejection);
    }

    private boolean isAwaited(NodeId node) {
        return node != null && tally.isOutstanding(node);
    }

    /**
     * Requests the missing values from nodes that have reported their dots. If none of those nodes can provide a value,
     * the read starts over, because the other nodes may still form a quorum.
     */
    private void fetchValues(Record merged) {
        for (Dot dot : responses.missingValues(merged)) {
            if (!responses.isFetching(dot) && !fetch(dot) && tally.isExhausted() && phase != GetPhase.AWAITING_EPOCH) {
                backOff();
                return;
            }
        }
    }

    /**
     * Requests the value of a dot from one more node that has reported the dot. Returns false if there is no such node.
     */
    private boolean fetch(Dot dot) {
        for (NodeId node : responses.sourcesOf(dot)) {
            boolean sent = send(node, true);
            responses.onFetch(node, sent);
            if (sent) {
                return true;
            }
        }
        return false;
    }

    /** Schedules a hedge after the usual latency of the outstanding nodes, but not before the given time. */
    private void scheduleHedge(long minDelayNanos) {
        if (phase == GetPhase.FINISHED || phase == GetPhase.BACKING_OFF) {
            return;
        }
        long delay = Math.min(maxHedgeDelayNanos(), Math.max(minDelayNanos, usualQuorumLatency()));
        hedgeDueAt = shard.now() + delay;
        timer = shard.schedule(delay, this::onHedgeTimer);
    }

    /**
     * Returns the time by which enough nodes for the quorum have usually responded, including the node that provides
     * the values.
     */
    private long usualQuorumLatency() {
        int needed = tally.required() - tally.responded();
        long quorumLatency = tally.nthSmallestOfOutstanding(needed, this::latencyLimit);
        long latency = Math.max(quorumLatency, isAwaited(valueSource) ? latencyLimit(valueSource) : 0);
        return latency == 0 ? PeerMonitor.TICK_NANOS : latency;
    }

    private long latencyLimit(NodeId node) {
        return shard.peers().monitor().hedgeDelayNanos(node);
    }

    /**
     * After a stall of the lane, the timer can overtake responses that are already queued. Late in the read, fallback nodes would
     * then count in place of replica nodes that have responded, so those responses go first.
     */
    private void onHedgeTimer() {
        if (shard.now() - hedgeDueAt <= PeerMonitor.TICK_NANOS || !isPastHalfTime()) {
            onResponsesLate();
            return;
        }
        Lane.Timer fired = timer;
        shard.execute(() -> {
            if (timer == fired && phase != GetPhase.FINISHED) {
                onResponsesLate();
            }
        });
    }

    private boolean isPastHalfTime() {
        return params.deadlineNanos() - shard.now() <= timeoutNanos() / 2;
    }

    private void onResponsesLate() {
        boolean isFailover = shard.now() - startedAt >= (failovers + 1L) * maxHedgeDelayNanos();
        failovers += isFailover ? 1 : 0;
        boolean pastHalfTime = isPastHalfTime();
        List<NodeId> outstanding = tally.outstanding();
        for (NodeId node : outstanding) {
            if (pastHalfTime && isFailover) {
                shard.peers().onTimeout(node);
            }
            if (shard.peers().isUnresponsive(node)) {
                tally.markOverdue(node);
            }
        }
        if (pastHalfTime) {
            tally.markAllOverdue();
        }
        boolean isHedged = (isFailover || tryEarlyHedge(outstanding)) && hedge(isFailover);
        if (isHedged && !shard.requests().isBusy()) {
            shard.meters().add(Counter.HEDGES);
        }
        decide();
        scheduleHedge(isHedged ? 0 : PeerMonitor.recheckNanos(shard.now() - startedAt, maxHedgeDelayNanos()));
    }

    private boolean tryEarlyHedge(List<NodeId> outstanding) {
        if (hedges >= MAX_HEDGES || shard.requests().isBusy()) {
            return false;
        }
        boolean isAllowed = tryHedgeAny(outstanding) || tryHedgeAny(responses.nodes());
        hedges += isAllowed ? 1 : 0;
        return isAllowed;
    }

    /** Under load this runs for many reads, so it uses no stream. */
    private boolean tryHedgeAny(List<NodeId> nodes) {
        for (int i = 0; i < nodes.size(); i++) {
            if (awaits(nodes.get(i)) && shard.peers().monitor().tryHedge(nodes.get(i))) {
                return true;
            }
        }
        return false;
    }

    private boolean hedge(boolean isFailover) {
        if (isAwaited(valueSource)) {
            valueSource = null;
        }
        return tally.verdict() == QuorumVerdict.WAITING ? askNext() : fetchElsewhere(isFailover);
    }

    private boolean fetchElsewhere(boolean isFailover) {
        List<Dot> missing = responses.missingValues(responses.merged());
        if (missing.isEmpty()) {
            return false;
        }
        if (fetch(missing.get(0))) {
            return true;
        }
        // Every node that has the value was asked for it. A response may have been dropped by a full connection.
        responses.resetFetches();
        return isFailover && fetch(missing.get(0));
    }

    private void deregister() {
        phase = GetPhase.FINISHED;
        completion.deregister();
        HandoverCheck.cancel(handover);
        if (timer != null) {
            timer.cancel();
        }
    }

    private void finish(Record merged) {
        deregister();
        RetirementState retirements = shard.state().retirement();
        if (retirements.retired().latestNumber() != retirementsAtStart.retired().latestNumber()) {
            // Responses from before and after an actor retirement cannot be merged: a value that the later response
            // lacks would seem superseded.
            new QuorumGet<>(shard, params, resultMapper, callback).run();
            return;
        }
        completion.succeed(resultMapper.map(shard, params, merged, responses));
        boolean repairs = resultMapper == FOR_CALLER;
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.REPAIRED_WITHOUT_VALUES)) {
            repairs |= isPresenceOnly();
        }
        // Read repair comes last because storing may fail, and the caller has the result by then.
        if (repairs
                && retirements.freeze().isEmpty()
                && retirementsAtStart.freeze().isEmpty()) {
            // No repair while actors are frozen: a node may have responded, lost the value, and then sent its freeze
            // report. The repair would spread a value that no report covers.
            ReadRepair.repair(shard, params, responses, merged);
        }
    }

    @Override
    public void abort(FailureType kind, String detail) {
        fail(new GeneralFailure(kind, Outcome.NOT_APPLIED, tally.responded(), tally.required(), detail));
    }

    @Override
    public void onDeadline() {
        tally.outstanding().forEach(shard.peers()::onTimeout);
        fail(RequestFailures.readTimedOut(tally));
    }

    private void fail(Failure failure) {
        deregister();
        completion.fail(failure);
    }
}
