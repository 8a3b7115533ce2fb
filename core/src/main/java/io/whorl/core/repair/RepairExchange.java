package io.whorl.core.repair;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.congestion.TransferWindow;
import io.whorl.core.message.Message;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.meter.Counter;
import io.whorl.core.repair.pacing.RepairThrottle;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaContext;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.core.store.index.UnseenContextPage;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;

/**
 * The anti-entropy state machine between one local replica and the same replica on one peer. It pulls, streams and
 * pushes records, with at most one request in flight. Each request carries everything needed to answer it, so the
 * responder depends on no state, and a lost message costs only a timeout.
 *
 * <pre>
 * IDLE        no request is in flight; the first case that applies is started
 *     a stream is open ({@link StreamReceiver})                    → STREAMING
 *     dots are missing here, or catch-up must be verified          → PULLING
 *     a history is being copied ({@link HistoryReceiver})          → HISTORY
 *     a record's context has dots that are in no seen-set          → PUSHING
 * PULLING     requests the entries of the peer's dot log that the local seen-set lacks
 *     records arrive                                               → IDLE; caught up if there are no more
 *     the peer has pruned some of the dots, or offers a stream     → IDLE, with a stream open
 * STREAMING   requests the next page of the replica
 *     the page arrives                                             → IDLE, but silent until the page is merged;
 *                                                                    caught up after the last page
 * HISTORY     requests the next part of what the peer keeps for followers
 *     the part arrives                                             → IDLE
 * PUSHING     sends records that the peer would never pull
 *     the peer has merged them                                     → IDLE
 * in any phase
 *     rejection, lost message or lost connection                   → IDLE; retried in a later round
 * </pre>
 *
 * <p>This is safe because a response has records and a seen-set from one instant, a dot is marked as seen only with the
 * record that carries its effect, and merging is idempotent. Only the response to the request in flight counts. All
 * state refers to the current incarnations of both nodes: a restarted peer may have lost data, so the state is reset.
 * {@link PeerRepair} decides when to send requests.
 */
public final class RepairExchange {

    /** The number of missing dots above which a pull counts as a large transfer. */
    private static final long MAX_DOTS_OF_SMALL_PULL = 64;

    /** Stands for the number of records of a stream or a push, which is not known in advance. */
    private static final long MANY_RECORDS = 1 << 20;

    /** An older peer answers a request for its history with the records after this key, of which there are hardly any. */
    private static final byte[] HIGH_KEY = {-1, -1, -1, -1, -1, -1, -1, -1};

    private enum ExchangePhase {
        IDLE,
        PULLING,
        STREAMING,
        HISTORY,
        PUSHING
    }

    private final LocalReplica local;
    private final Replica replica;
    private final NodeId peer;
    private final RepairSettings settings;
    private final RepairThrottle throttle;
    private final PlantedBugs bugs;
    private final Watermarks marks = new Watermarks();
    private final StreamReceiver receiver;
    private final HistoryReceiver history;
    private final CatchUpTracker catchUp = new CatchUpTracker();
    private NearSourceWait nearSourceWait;
    private DotSet hashed = DotSet.empty();
    private long hash;
    private DotSet peerSeenAtLastRound = DotSet.empty();
    private boolean pullWanted;
    private boolean peerIsSource;
    private boolean peerIsReplicaNode;
    private boolean summaryConfirmed;

    /** If so, the replica has only writes that the peer was sent too, and none that it missed while it was away. */
    private boolean wasEmptyWhileConnected;

    private ExchangePhase phase = ExchangePhase.IDLE;

    /** The id of the last request. */
    private long requestId;

    /** The bytes of records that the last request has asked for, or has pushed. */
    private long requestBytes;

    /** Whether a request was lost since the last response. */
    private boolean retrying;

    /** Whether the last pull has requested {@linkplain PartitionCopies copies}. */
    private boolean hasRequestedCopies;

    /** Whether the peer has answered such a request, and this replica has stayed empty. */
    private boolean wasCopyDeclined;

    private boolean interrupted;
    private long sentAt;
    /** What late responses have added to the timeouts. */
    private long transferNanos;

    private long pushedUpTo;
    private long pushingUpTo;

    RepairExchange(
            LocalReplica local, NodeId peer, RepairSettings settings, RepairThrottle throttle, PlantedBugs bugs) {
        this.local = local;
        this.replica = local.replica();
        this.peer = peer;
        this.settings = settings;
        this.throttle = throttle;
        this.bugs = bugs;
        this.receiver = new StreamReceiver(replica, peer, settings, bugs);
        this.history = new HistoryReceiver(replica);
    }

    LocalReplica local() {
        return local;
    }

    /**
     * Sets the peer's role for this replica.
     *
     * @param source whether this replica pulls from the peer. A former replica pulls from no peer, and an incoming one
     *     only from the sources of its move
     * @param replicaNode whether the peer is a replica node, so that dots stay in the log until they are durable there.
     *     A former replica is sent nothing
     */
    void setPeerRole(boolean source, boolean replicaNode) {
        peerIsSource = source;
        peerIsReplicaNode = replicaNode;
    }

    /** Returns true if this exchange stores nothing locally, as those of a former replica do. */
    boolean onlyPushes() {
        return !peerIsSource;
    }

    public boolean isPeerReplicaNode() {
        return peerIsReplicaNode;
    }

    Replica replica() {
        return replica;
    }

    public Watermarks marks() {
        return marks;
    }

    StreamReceiver receiver() {
        return receiver;
    }

    HistoryReceiver history() {
        return history;
    }

    /** Returns true if the request in flight is one of the {@link HistoryReceiver}. */
    boolean awaitsHistory() {
        return phase == ExchangePhase.HISTORY;
    }

    boolean wantsHistory() {
        return peerIsSource && history.isOpen();
    }

    /** Returns the fingerprint of the peer's known seen-set. */
    long peerFingerprint() {
        DotSet seen = marks.peerSeen();
        if (seen.equals(replica.seen())) {
            hashed = DotSet.empty();
            hash = 0;
            return local.fingerprint();
        }
        if (!seen.equals(hashed)) {
            hash = local.fingerprint(seen);
            hashed = seen;
        }
        return hash;
    }

    /** Returns the number of dots that the peer is known to have seen and this replica has not. */
    long dotsBehind() {
        return marks.peerSeen().minus(replica.seen()).size();
    }

    /** Returns the number of dots that this replica has seen and the peer is not known to have. */
    private long dotsAhead() {
        return replica.seen().minus(marks.peerSeen()).size();
    }

    /** @param hasSummary whether the peer is reachable, and has reported its complete seen-sets, which leave out an empty one */
    RepairStatus status(boolean hasSummary) {
        return new RepairStatus(
                replica.id(),
                peer,
                dotsBehind(),
                dotsAhead(),
                !marks.peerSeen().isEmpty() || (wasEmptyWhileConnected && hasSummary),
                catchUp.isCaughtUp(),
                receiver.isOpen(),
                receiver.keys(),
                receiver.bytes());
    }

    /**
     * Forgets the request in flight and everything known about the peer, for example because the peer has restarted.
     */
    void reset(boolean resumesStream) {
        local.wake();
        marks.reset();
        onDisconnected();
        peerSeenAtLastRound = DotSet.empty();
        pullWanted = false;
        pushedUpTo = 0;
        summaryConfirmed = false;
        catchUp.reset();
        if (!resumesStream) {
            receiver.abandon();
        }
    }

    /** Called when the connection is lost or replaced. The request in flight may never get a response. */
    void onDisconnected() {
        wasEmptyWhileConnected = false;
        phase = ExchangePhase.IDLE;
        interrupted = receiver.isOpen();
    }

    /** Called when the peer has not acknowledged a write. */
    void onReplicationFailed() {
        wasEmptyWhileConnected = false;
    }

    /** Returns true if this exchange should leave a large transfer to a source in this node's zone, which may be null. */
    boolean waitsFor(RepairExchange near, long now) {
        if (near == null) {
            nearSourceWait = null;
            return false;
        }
        if (nearSourceWait == null) {
            nearSourceWait = new NearSourceWait(now);
        }
        return nearSourceWait.continues(now, settings.timeout(), dotsBehind(), near.receiver.keys());
    }

    public NodeId peer() {
        return peer;
    }

    public CatchUpTracker catchUp() {
        return catchUp;
    }

    /**
     * Pulls from the peer until this replica has caught up. The first pull waits until the peer has received a summary,
     * because an equal seen-set may make the pull unnecessary.
     *
     * @param evenIfEqual whether to pull even if the seen-sets are equal, because this node has discarded what the peer
     *     reported
     */
    void verify(boolean evenIfEqual) {
        local.wake();
        catchUp.verify(evenIfEqual);
        pullWanted |= summaryConfirmed && catchUp.isVerifying();
    }

    /**
     * Pulls from the peer even if nothing seems to be missing, because what is known of the peer may be out of date.
     */
    void refresh() {
        local.wake();
        catchUp.refresh();
        pullWanted = true;
    }

    /** Returns true if this replica pulls from the peer, and the peer is one of the current replicas. */
    public boolean isSource() {
        return peerIsSource && peerIsReplicaNode;
    }

    /** Marks the summary as delivered, because the local seen-set is empty, which the peer assumes by default. */
    void skipInitialSummary() {
        wasEmptyWhileConnected = true;
        summaryConfirmed = true;
    }

    /**
     * Called when the peer has confirmed the last summary.
     *
     * @param equal whether the peer has the same seen-set
     */
    void onSummaryConfirmed(boolean equal, ReplicaContext shard) {
        if (marks.wasSent()) {
            summaryConfirmed = true;
            if (equal && !catchUp.mustPullEvenIfEqual()) {
                catchUp.markCaughtUp(replica, shard, shard.now());
            }
        }
        pullWanted |= summaryConfirmed && catchUp.isVerifying();
        marks.onConfirmed();
    }

    boolean hasMissingDots() {
        return !replica.seen().containsAll(marks.peerSeen());
    }

    /**
     * Decides whether to pull missing dots. Unless {@code immediately} is set, only dots that were already missing in
     * the last round trigger a pull, because most missing dots are still in flight through normal replication.
     */
    void checkForMissing(boolean immediately) {
        // A rejected verification pull is retried until it gets a complete response.
        pullWanted |= summaryConfirmed && catchUp.isVerifying();
        pullWanted |= hasMissingDots() && (immediately || !replica.seen().containsAll(peerSeenAtLastRound));
    }

    /** Remembers the peer's seen-set for the next round. */
    void endRound() {
        peerSeenAtLastRound = marks.peerSeen();
    }

    /** Returns true if a request is in flight or a response is being merged. */
    boolean isOpen() {
        return phase != ExchangePhase.IDLE || receiver.isMerging();
    }

    /** Returns true if a request is in flight. */
    boolean isRequestInFlight() {
        return phase != ExchangePhase.IDLE;
    }

    /** Returns true if this exchange is in the same state as a new one between two empty replicas. */
    boolean isUntouched() {
        return !isOpen() && !receiver.isOpen() && !catchUp.isVerifying() && pushedUpTo == 0 && marks.areEmpty();
    }

    /** Returns true if neither node has anything to report or to request until one of the replicas changes. */
    boolean isSettled() {
        return summaryConfirmed && marks.agreeOn(replica.seen()) && !isBusy();
    }

    /** Returns true if this exchange has work now or will have soon. */
    boolean isBusy() {
        return local.isRepairable()
                && (isOpen()
                        || receiver.isOpen()
                        || wantsHistory()
                        || catchUp.isVerifying()
                        || pushedUpTo < replica.store().lastOwnContext()
                        || replica.repair().hasUnfinishedStream()
                        || hasMissingDots());
    }

    /**
     * Lengthens the timeouts so that a message with this many bytes can cross a slow link. Otherwise every attempt to
     * transfer a large record could time out, and the record would never be repaired.
     */
    void allowTransferOf(long bytes) {
        transferNanos = Math.max(transferNanos, TransferWindow.slowestTransferNanos(bytes));
    }

    /** Returns true if a request has been in flight for longer than its timeout. */
    boolean isOverdue(long now) {
        return isRequestInFlight() && now - sentAt > settings.timeout() + transferNanos;
    }

    /** Returns true if {@link #expire} will soon need to know whether the peer responds to a later request. */
    boolean needsProbe(long now, long newestAnswered) {
        return isRequestInFlight() && newestAnswered < requestId && now - sentAt > settings.timeout() / 2;
    }

    /** Sends a request without any effect, to which every version responds: a push of no records. */
    void sendProbe(ReplicaContext shard, long id) {
        shard.send(peer, new RepairMessage.Push(id, replica.id(), replica.fingerprint(), DotSet.empty(), List.of()));
    }

    /** Returns true if this exchange is about to receive records, which another source would send a second time. */
    boolean isFetching(long now) {
        return phase == ExchangePhase.PULLING && !retrying && !isOverdue(now) && hasMissingDots();
    }

    /** Returns true if the next request is a pull of records that are known to be missing. */
    boolean wantsToFetch() {
        return peerIsSource && !receiver.isOpen() && pullWanted && hasMissingDots();
    }

    /** Returns true if the replica is still empty, and a {@linkplain PartitionCopies copy} of the peer's could complete it. */
    boolean mayBeCopied() {
        return peerIsSource
                && !wasCopyDeclined
                && !isOpen()
                && !receiver.isOpen()
                && replica.isUntouched()
                && hasMissingDots();
    }

    boolean hasRequestedCopies() {
        return hasRequestedCopies;
    }

    /** Called when a copy of the peer's replica has been stored, which the pull of the given exchange has brought. */
    void onCopied(ReplicaContext shard, TransferMessage.StreamResponse copy, RepairExchange requester) {
        catchUp.markCaughtUp(replica, shard, requester.sentAt);
        marks.addPeerDots(copy.seen(), DotSet.empty());
        replica.maintenance().adoptLogAges(copy.history().ages(), shard.now());
        history.end();
    }

    /** Returns about how many records the next request would transfer if its size had no limit. */
    long expectedRecords() {
        if (!peerIsSource || receiver.isOpen()) {
            return MANY_RECORDS;
        }
        if (mayPull()) {
            return Math.min(MANY_RECORDS, dotsBehind());
        }
        return history.isOpen() ? Math.min(MANY_RECORDS, history.wanted().size()) : MANY_RECORDS;
    }

    long requestBytes() {
        return requestBytes;
    }

    /**
     * Gives up a request that is lost, or a stream that has timed out. An overdue request counts as lost only once the peer
     * has responded to a later one. Until then the response may be queued on a narrow link, and a repetition would queue
     * the same records behind it.
     *
     * @param newestAnswered the highest id of a request to which the peer has responded
     */
    void expire(long now, long newestAnswered) {
        if (isOverdue(now) && newestAnswered >= requestId) {
            phase = ExchangePhase.IDLE;
            retrying = true;
        }
        if (receiver.hasTimedOut(now, settings.streamTimeout() + transferNanos)) {
            receiver.abandon();
        }
    }

    /** Returns true if a request should be sent. Always false while the replica is unreadable. */
    boolean isDue() {
        return local.isRepairable()
                && !isOpen()
                && ((peerIsSource && (receiver.isOpen() || mayPull())) || wantsHistory() || mayPush());
    }

    private boolean mayPull() {
        return pullWanted && (catchUp.isVerifying() || hasMissingDots());
    }

    /** Returns true if this exchange has a stream or a large pull to do, which needs a {@code CatchUpLimiter permit}. */
    boolean isCatchingUp() {
        return peerIsSource && (receiver.isOpen() || (pullWanted && dotsBehind() > MAX_DOTS_OF_SMALL_PULL));
    }

    /** Returns true if a record with its own context may still have to be pushed to the peer. */
    boolean hasToPush() {
        return pushedUpTo < replica.store().lastOwnContext() || replica.repair().hasUnfinishedStream();
    }

    /**
     * Records with their own context are pushed only if no unfinished stream or pending pull could still resolve that
     * context.
     */
    private boolean mayPush() {
        return pushedUpTo < local.pushableUpTo()
                && !replica.repair().hasUnfinishedStream()
                && !(peerIsSource && hasMissingDots());
    }

    /**
     * Sends the most urgent request, for about {@code maxBytes} of records at most. Returns false if nothing was sent.
     *
     * @param copiesOf the buckets that a pull lists
     */
    boolean sendNextRequest(ReplicaContext shard, long id, int maxBytes, List<Long> copiesOf) {
        if (peerIsSource && receiver.isOpen()) {
            return stream(shard, id, maxBytes);
        }
        if (peerIsSource && mayPull()) {
            return pull(shard, id, maxBytes, copiesOf);
        }
        return wantsHistory() ? requestHistory(shard, id, maxBytes) : push(shard, id, maxBytes);
    }

    private boolean requestHistory(ReplicaContext shard, long id, int maxBytes) {
        int bytes = Math.min(maxBytes, throttle.stepBytes());
        requestBytes = bytes;
        return send(
                shard,
                ExchangePhase.HISTORY,
                id,
                new TransferMessage.Stream(
                        id, replica.id(), replica.fingerprint(), HIGH_KEY, bytes, null, history.wanted()));
    }

    private boolean pull(ReplicaContext shard, long id, int maxBytes, List<Long> copiesOf) {
        hasRequestedCopies = !copiesOf.isEmpty();
        DotSet seen = replica.seen();
        int bytes = Math.min(maxBytes, throttle.stepBytes());
        requestBytes = bytes;
        catchUp.recordMissing(dotsBehind());
        shard.meters().add(Counter.REPAIR_PULLS);
        return send(
                shard,
                ExchangePhase.PULLING,
                id,
                new TransferMessage.Pull(
                        id,
                        replica.id(),
                        replica.fingerprint(),
                        seen,
                        replica.durable(),
                        bytes,
                        acceptsPartialStream(),
                        copiesOf));
    }

    /**
     * An abandoned stream has to start over, while every pull makes lasting progress. So a replica whose last stream is not
     * yet settled pulls.
     */
    private boolean acceptsPartialStream() {
        return !replica.repair().hasUnfinishedStream() && !PartialStreams.isFollowed(replica);
    }

    private boolean stream(ReplicaContext shard, long id, int maxBytes) {
        if (interrupted && receiver.upTo() != null) {
            shard.meters().add(Counter.STREAMS_RESUMED);
        }
        interrupted = false;
        int bytes = Math.min(maxBytes, throttle.limitPage(receiver.maxPageBytes()));
        requestBytes = bytes;
        return send(
                shard,
                ExchangePhase.STREAMING,
                id,
                new TransferMessage.Stream(
                        id,
                        replica.id(),
                        replica.fingerprint(),
                        receiver.upTo(),
                        bytes,
                        receiver.isPartial() ? replica.seen() : null,
                        null));
    }

    /** Pushes records whose own context has dots that the peer might never pull. */
    private boolean push(ReplicaContext shard, long id, int maxBytes) {
        UnseenContextPage page = StorageFailure.getUnlessQuarantined(
                () -> replica.repair()
                        .unseenContexts(pushedUpTo, local.pushableUpTo(), Math.min(maxBytes, settings.batchBytes())),
                failure -> null);
        if (page == null) {
            // The replica is quarantined, and the next round starts its recovery. The calling step may concern another
            // replica, and must continue.
            return false;
        }
        if (bugs.has(PlantedBug.REMNANT_KEPT)) {
            pushedUpTo = page.upTo();
            return false;
        }
        if (page.entries().isEmpty()) {
            pushedUpTo = page.upTo();
            return false;
        }
        pushingUpTo = page.upTo();
        requestBytes = RecordSizes.of(page.entries());
        shard.meters().add(Counter.REMNANTS_PUSHED, page.entries().size());
        return send(
                shard,
                ExchangePhase.PUSHING,
                id,
                new RepairMessage.Push(
                        id, replica.id(), replica.fingerprint(), replica.seen().bases(), page.entries()));
    }

    private boolean send(ReplicaContext shard, ExchangePhase next, long id, Message message) {
        requestId = id;
        phase = shard.send(peer, message) == SendResult.SENT ? next : ExchangePhase.IDLE;
        sentAt = shard.now();
        return phase != ExchangePhase.IDLE;
    }

    /** Completes the request in flight if it has the given id. Returns false for any other id. */
    boolean tryComplete(long id, long now) {
        if (phase == ExchangePhase.IDLE || id != requestId) {
            return false;
        }
        if (phase == ExchangePhase.STREAMING && !receiver.isOpen()) {
            // The stream has timed out while this page was on the link. The next one must get past it.
            transferNanos = Math.max(transferNanos, 2 * (now - sentAt));
        }
        retrying = false;
        phase = ExchangePhase.IDLE;
        return true;
    }

    /**
     * Merges the response to a pull. Returns true if a stream should follow, because the peer offers one or has pruned
     * missing dots.
     */
    boolean onPullResponse(ReplicaContext shard, TransferMessage.PullResponse response) {
        wasCopyDeclined |= hasRequestedCopies && replica.isUntouched();
        marks.addPeerDots(response.seen(), response.durable());
        List<IncomingRecord> records = new ArrayList<>(response.entries().size());
        for (ReplicaMessage.KeyedRecord entry : response.entries()) {
            records.add(new IncomingRecord(entry.key(), entry.record().fill(response.seen()), entry.dots()));
        }
        if (!records.isEmpty()) {
            replica.receive(records);
        }
        shard.meters().add(Counter.REPAIR_ENTRIES, records.size());
        if (bugs.has(PlantedBug.SEEN_WITHOUT_RECORDS)) {
            replica.repair().joinSeen(response.seen());
        }
        if (response.pruned() || response.offersStream()) {
            pullWanted = false;
            return true;
        }
        pullWanted = response.more();
        if (!response.more()) {
            markCaughtUp(shard);
        }
        return false;
    }

    /** A response that has waited on a narrow link says nothing about the time for which it has waited. */
    private void markCaughtUp(ReplicaContext shard) {
        long now = shard.now();
        catchUp.markCaughtUp(replica, shard, now - sentAt > settings.timeout() ? sentAt : now);
    }

    /** Called when the peer has merged the pushed records. */
    void onPushAcknowledged() {
        pushedUpTo = pushingUpTo;
    }

    /** Called after the last page of a stream. The writes that the peer has seen meanwhile are pulled next. */
    void onStreamFinished(ReplicaContext shard, DotSet peerSeen) {
        if (receiver.isPartial() && !replica.seen().containsAll(peerSeen)) {
            refresh();
        } else {
            markCaughtUp(shard);
        }
        if (replica.seen().retiredThrough() > 0 || PartialStreams.isFollowed(replica)) {
            history.begin();
        }
        marks.addPeerDots(peerSeen, DotSet.empty());
        checkForMissing(true);
    }

    /** Called when the request was rejected. It is retried in a later round. */
    void onRejected() {
        pullWanted = false;
    }

    /** Starts a stream: a partial one that the peer has offered, or a full one because its log lacks the missing dots. */
    void startStream(boolean partial, long now) {
        if (!partial) {
            catchUp.markFarBehind();
        }
        receiver.begin(partial, now);
    }
}
