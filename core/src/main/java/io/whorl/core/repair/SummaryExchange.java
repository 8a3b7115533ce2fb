package io.whorl.core.repair;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.RepairMessage.SeenSetDelta;
import io.whorl.core.meter.Counter;
import io.whorl.core.replica.ReplicaContext;
import io.whorl.core.ring.Layout;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Exchanges summaries of seen-sets between one lane and one peer. Normally a round sends one summary, or none if
 * nothing has changed.
 *
 * <p>The shared replicas are grouped into sections. For each section, a summary contains the dots added to the
 * seen-sets since the last summary that the peer confirmed, and a fingerprint of the complete seen-sets. The peer
 * responds with one verdict per section:
 *
 * <pre>
 * EQUAL    the peer knows the sender's seen-sets and has the same; both are silent until one sees something new
 * KNOWN    the peer knows the sender's seen-sets, and pulls what it lacks
 * UNKNOWN  the peer cannot match the fingerprint, and is sent the complete seen-sets
 * </pre>
 *
 * <p>A newly connected peer is sent only the fingerprint, because it may have the same seen-sets.
 */
final class SummaryExchange {
    /**
     * A summary is sent once it lists more actors than this, at about 30 bytes each. The remaining sections follow in
     * another.
     */
    private static final int MAX_ACTORS = 1 << 14;
    /**
     * After a failed replication, the summary is delayed by this fraction of an interval (8: an eighth), so that it
     * covers further failures.
     */
    private static final int URGENT_DELAY_DIVISOR = 8;

    /** The receiver's verdict on one section of a summary. */
    private enum SummaryVerdict {
        /** A newer summary has already arrived. */
        STALE,
        /** The receiver does not know the sender's seen-sets. */
        UNKNOWN,
        /** The receiver knows the sender's complete seen-sets. */
        KNOWN,
        /** The receiver knows the sender's seen-sets, and has the same. */
        EQUAL
    }

    private final NodeId peer;
    private final ReplicaContext shard;
    private final PlantedBugs bugs;
    private final LongSupplier requestIds;
    private final RepairSettings settings;
    private final Map<Integer, SharedSection> sections = new TreeMap<>();
    private boolean urgentScheduled;
    private long lastRequest;
    private long lastSentAt;

    SummaryExchange(NodeId peer, ReplicaContext shard, LongSupplier requestIds, RepairSettings settings) {
        this.peer = peer;
        this.shard = shard;
        this.bugs = shard.bugs();
        this.requestIds = requestIds;
        this.settings = settings;
    }

    void add(RepairExchange exchange, boolean fresh) {
        int section = RepairMessage.section(exchange.replica().id());
        sections.computeIfAbsent(section, SharedSection::new).add(exchange, fresh);
    }

    /** Adds a shared replica that is idle on this node. */
    void addIdle(ReplicaId replica, boolean fresh) {
        sections.computeIfAbsent(RepairMessage.section(replica), SharedSection::new)
                .addIdle(replica, fresh);
    }

    void makeIdle(RepairExchange exchange) {
        sections.get(RepairMessage.section(exchange.replica().id())).makeIdle(exchange);
    }

    /** Returns true if the peer's last summary made its complete seen-sets known for the replica's section. */
    boolean hasSummary(ReplicaId replica) {
        SharedSection section = sections.get(RepairMessage.section(replica));
        return section != null && section.peerSeenKnown;
    }

    /** Adds the exchange of an idle replica that has been opened. */
    void activate(RepairExchange exchange) {
        sections.get(RepairMessage.section(exchange.replica().id())).activate(exchange);
    }

    /** Removes a replica that is not shared any more. */
    void remove(ReplicaId replica) {
        sections.get(RepairMessage.section(replica)).remove(replica);
    }

    /** Sends the summary for a replica again, because the peer may have discarded it. */
    void resend(ReplicaId replica) {
        sections.get(RepairMessage.section(replica)).resend();
    }

    /** Resets all sections, because the peer has restarted. */
    void reset() {
        sections.values().forEach(SharedSection::reset);
    }

    /** Schedules a full summary, because the local replica has lost dots that it had reported. */
    void resetReplica(ReplicaId replica) {
        sections.get(RepairMessage.section(replica)).resetConfirmed();
    }

    /** Gives up waiting for a response, because the last summary may not have arrived. */
    void onDisconnected() {
        sections.values().forEach(SharedSection::onDisconnected);
    }

    /** Sends an urgent summary soon, because the peer lacks a write that no node is sending to it. */
    void sendSoon(ReplicaId replica) {
        SharedSection section = sections.get(RepairMessage.section(replica));
        if (section == null) {
            return;
        }
        section.markUrgent();
        if (!urgentScheduled) {
            urgentScheduled = true;
            shard.schedule(settings.interval() / URGENT_DELAY_DIVISOR, () -> {
                urgentScheduled = false;
                if (shard.isReachable(peer)) {
                    sendIfDue();
                }
            });
        }
    }

    /** Sends a summary if anything has changed. */
    void sendIfDue() {
        long now = shard.now();
        long number = requestIds.getAsLong();
        int actors = 0;
        List<RepairMessage.SummarySection> parts = new ArrayList<>();
        for (SharedSection section : sections.values()) {
            if (section.isDue(now, settings.timeout())) {
                RepairMessage.SummarySection part = section.buildSummary(number, now);
                parts.add(part);
                for (SeenSetDelta delta : part.deltas()) {
                    actors += 1 + delta.seen().actorCount() + delta.durable().actorCount();
                }
                if (actors > MAX_ACTORS) {
                    send(number, parts);
                    parts.clear();
                    number = requestIds.getAsLong();
                    actors = 0;
                }
            }
        }
        if (!parts.isEmpty()) {
            send(number, parts);
        }
    }

    /** Returns true if a summary is awaiting its response. */
    boolean isOpen() {
        return sections.values().stream().anyMatch(SharedSection::isOpen);
    }

    private void send(long number, List<RepairMessage.SummarySection> parts) {
        shard.meters().add(Counter.REPAIR_SUMMARIES);
        lastRequest = number;
        lastSentAt = shard.now();
        shard.send(peer, new RepairMessage.Summary(number, parts));
        if (bugs.has(PlantedBug.SUMMARY_CONFIRMED_WHEN_SENT)) {
            parts.forEach(part -> sections.get(part.number()).onVerdict(number, SummaryVerdict.KNOWN, shard));
        }
    }

    /**
     * Handles the peer's summary and responds. Returns the exchanges of the sections that the peer has marked as
     * urgent.
     */
    List<RepairExchange> onSummary(long peerIncarnation, long epoch, RepairMessage.Summary summary) {
        List<RepairExchange> urgent = new ArrayList<>();
        int known = 0;
        int unknown = 0;
        int equal = 0;
        boolean resend = false;
        for (RepairMessage.SummarySection received : summary.sections()) {
            SharedSection section = sections.get(received.number());
            resend |= section != null && section.resendIfPeerStartedLate(shard.now(), settings.interval() / 2);
            SummaryVerdict verdict = verdictFor(section, epoch, summary.request(), received);
            if (verdict != SummaryVerdict.STALE) {
                int bit = 1 << received.number();
                known |= verdict == SummaryVerdict.UNKNOWN ? 0 : bit;
                unknown |= verdict == SummaryVerdict.UNKNOWN ? bit : 0;
                equal |= verdict == SummaryVerdict.EQUAL ? bit : 0;
                if (received.urgent() && section != null) {
                    urgent.addAll(section.exchanges());
                }
            }
        }
        if ((known | unknown) != 0) {
            shard.respond(
                    peer, peerIncarnation, new RepairMessage.SummaryResponse(summary.request(), known, unknown, equal));
        }
        if (resend) {
            sendIfDue();
        }
        return urgent;
    }

    /**
     * Returns the verdict on a section. A summary from before the section's last slot change is not trusted, because
     * its sender may have lost and regained a slot since.
     */
    private SummaryVerdict verdictFor(
            SharedSection section, long epoch, long request, RepairMessage.SummarySection received) {
        if (section == null) {
            return received.fingerprint() == 0 ? SummaryVerdict.STALE : SummaryVerdict.UNKNOWN;
        }
        return epoch < section.lastSlotChange(shard.state().layout())
                ? SummaryVerdict.UNKNOWN
                : section.onSummary(request, received, shard);
    }

    /** Returns the nanoseconds since a summary was sent, or empty unless it is the latest one. */
    OptionalLong nanosSinceSent(long request) {
        return request == lastRequest ? OptionalLong.of(shard.now() - lastSentAt) : OptionalLong.empty();
    }

    /** Handles the peer's verdicts. Sections that the peer does not know are sent in full. */
    void onResponse(long epoch, RepairMessage.SummaryResponse response) {
        boolean resend = false;
        for (SharedSection section : sections.values()) {
            int bit = 1 << section.number();
            if (((response.known() | response.unknown()) & bit) != 0) {
                boolean current = epoch >= section.lastSlotChange(shard.state().layout());
                // A peer that has not reached that slot change yet may reset its state there, and discard the summary.
                SummaryVerdict verdict = (response.known() & bit) == 0 || !current
                        ? SummaryVerdict.UNKNOWN
                        : (response.equal() & bit) != 0 ? SummaryVerdict.EQUAL : SummaryVerdict.KNOWN;
                resend |= section.onVerdict(response.request(), verdict, shard);
            }
        }
        if (resend) {
            sendIfDue();
        }
    }

    /**
     * The summary state for one section of the shared replicas. Each node sends the dots added to its seen-sets, and a
     * fingerprint of the complete sets, until the other confirms that it knows them all.
     *
     * <p>A newly connected peer is sent only the fingerprint, because it may have the same seen-sets. If it cannot
     * match the fingerprint, it is sent the complete sets.
     */
    private static final class SharedSection {
        private final int number;
        private final Map<ReplicaId, RepairExchange> exchanges = new TreeMap<>();
        /** By partition, the number of shared replicas that are idle on this node. */
        private final Map<Integer, Integer> idleCounts = new TreeMap<>();

        private boolean probing = true;
        private boolean sendFull;
        private boolean urgent;
        private boolean sentFull;
        private boolean sentUrgent;
        private long pendingRequest;
        private long sentAt;
        private long lastPeerRequest;
        private boolean peerSeenKnown;

        SharedSection(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }

        Collection<RepairExchange> exchanges() {
            return exchanges.values();
        }

        /**
         * Adds a shared replica. Earlier confirmations do not cover it, unless it is fresh. An empty replica changes no
         * fingerprint, so the cost of creating a bucket does not depend on the number of replicas.
         */
        void add(RepairExchange exchange, boolean fresh) {
            exchanges.put(exchange.replica().id(), exchange);
            if (fresh) {
                exchange.skipInitialSummary();
            } else {
                probing = true;
            }
        }

        /** Adds a shared idle replica, which contributes nothing to summaries while it is empty. */
        void addIdle(ReplicaId replica, boolean fresh) {
            idleCounts.merge(replica.partition(), 1, Integer::sum);
            probing |= !fresh;
        }

        void makeIdle(RepairExchange exchange) {
            ReplicaId id = exchange.replica().id();
            exchanges.remove(id);
            addIdle(id, true);
        }

        void activate(RepairExchange exchange) {
            idleCounts.computeIfPresent(exchange.replica().id().partition(), (partition, n) -> n == 1 ? null : n - 1);
            exchanges.put(exchange.replica().id(), exchange);
            exchange.skipInitialSummary();
        }

        private boolean isShared() {
            return !exchanges.isEmpty() || !idleCounts.isEmpty();
        }

        /** Removes a replica. From now on the fingerprints cover only the remaining ones. */
        void remove(ReplicaId replica) {
            exchanges.remove(replica);
            probing = true;
            pendingRequest = 0;
        }

        /** Sends the fingerprint again. If the peer has kept the earlier summaries, that is enough. */
        void resend() {
            probing = true;
            pendingRequest = 0;
        }

        /** Returns the epoch of the last slot change of any shared replica. */
        long lastSlotChange(Layout layout) {
            long changed = 0;
            for (ReplicaId id : exchanges.keySet()) {
                changed = Math.max(changed, layout.slotChangeEpoch(id.partition()));
            }
            for (int partition : idleCounts.keySet()) {
                changed = Math.max(changed, layout.slotChangeEpoch(partition));
            }
            return changed;
        }

        /** Resets the section, because the peer has restarted. */
        void reset() {
            probing = true;
            sendFull = false;
            pendingRequest = 0;
            lastPeerRequest = 0;
            peerSeenKnown = false;
        }

        /** Schedules a full summary, because a local replica has lost dots that it had reported. */
        void resetConfirmed() {
            exchanges.values().forEach(exchange -> exchange.marks().clearConfirmed());
            sendFull = true;
            pendingRequest = 0;
        }

        /** Gives up waiting for a response, because the last summary may not have arrived. */
        void onDisconnected() {
            pendingRequest = 0;
        }

        /** Marks the next summary as urgent, so that the peer pulls immediately. */
        void markUrgent() {
            urgent = true;
        }

        /** Returns true if the last summary is awaiting its response. */
        boolean isOpen() {
            return pendingRequest != 0 && isShared();
        }

        // ---- sending

        /** Returns true if a summary should be sent now. */
        boolean isDue(long now, long timeout) {
            if (!isShared() || (pendingRequest != 0 && now - sentAt <= timeout)) {
                // A peer that shares nothing does not respond, and a pending summary is not repeated before its
                // timeout.
                return false;
            }
            return probing || sendFull || hasUnconfirmedDots();
        }

        private boolean hasUnconfirmedDots() {
            for (RepairExchange exchange : exchanges.values()) {
                if (hasUnconfirmedDots(exchange)) {
                    return true;
                }
            }
            return false;
        }

        private static boolean hasUnconfirmedDots(RepairExchange exchange) {
            return exchange.local().isRepairable()
                    && !(exchange.replica().seen().equals(exchange.marks().confirmedSeen())
                            && exchange.replica()
                                    .durable()
                                    .equals(exchange.marks().confirmedDurable()));
        }

        /** Builds this section's part of the summary with the given request id. */
        RepairMessage.SummarySection buildSummary(long request, long now) {
            boolean durable = true;
            for (RepairExchange exchange : exchanges.values()) {
                durable &= !exchange.local().isRepairable()
                        || exchange.replica()
                                .durable()
                                .equals(exchange.replica().seen());
            }
            List<SeenSetDelta> deltas = new ArrayList<>();
            for (RepairExchange exchange : exchanges.values()) {
                if (exchange.local().isRepairable()) {
                    addDelta(exchange, durable, deltas);
                }
            }
            sentUrgent = urgent || probing || (pendingRequest != 0 && sentUrgent);
            pendingRequest = request;
            sentAt = now;
            sentFull = sendFull;
            urgent = false;
            return new RepairMessage.SummarySection(number, fingerprint(), durable, sendFull, sentUrgent, deltas);
        }

        private void addDelta(RepairExchange exchange, boolean allDurable, List<SeenSetDelta> deltas) {
            DotSet seen = exchange.replica().seen();
            DotSet durable = exchange.replica().durable();
            Watermarks marks = exchange.marks();
            if (probing && !sendFull) {
                marks.onSent(seen, allDurable ? durable : DotSet.empty());
                return;
            }
            // A full summary makes the peer start from nothing, so it must include dots that were reported before.
            DotSet newlySeen = sendFull ? seen : seen.minus(marks.confirmedSeen());
            DotSet newlyDurable =
                    allDurable ? DotSet.empty() : sendFull ? durable : durable.minus(marks.confirmedDurable());
            if (!newlySeen.isEmpty() || !newlyDurable.isEmpty()) {
                deltas.add(new SeenSetDelta(exchange.replica().id(), newlySeen, newlyDurable));
            }
            marks.onSent(seen, durable);
        }

        /** Handles the peer's verdict. Returns true if a full summary has to be sent now. */
        boolean onVerdict(long request, SummaryVerdict verdict, ReplicaContext shard) {
            if (pendingRequest == 0 || request != pendingRequest) {
                return false;
            }
            pendingRequest = 0;
            probing = false;
            if (verdict != SummaryVerdict.UNKNOWN) {
                sendFull = false;
                for (RepairExchange exchange : exchanges.values()) {
                    exchange.onSummaryConfirmed(verdict == SummaryVerdict.EQUAL, shard);
                }
                return false;
            }
            exchanges.values().forEach(exchange -> exchange.marks().clearConfirmed());
            sendFull = true;
            urgent |= sentUrgent;
            // If even a full summary failed, the peer does not know a replica yet. Retry in the next round.
            return !sentFull;
        }

        // ---- receiving

        /**
         * Returns true, and gives up the pending summary, if the peer's first summary arrives long after this node sent
         * its own. The peer may not have been ready to receive then, so the summary is repeated immediately.
         */
        boolean resendIfPeerStartedLate(long now, long minAge) {
            boolean repeats = lastPeerRequest == 0 && pendingRequest != 0 && now - sentAt > minAge;
            pendingRequest = repeats ? 0 : pendingRequest;
            return repeats;
        }

        /** Applies a section of the peer's summary, and returns the verdict. */
        SummaryVerdict onSummary(long request, RepairMessage.SummarySection received, ReplicaContext shard) {
            if (request < lastPeerRequest) {
                return SummaryVerdict.STALE;
            }
            lastPeerRequest = request;
            if (received.whole()) {
                exchanges.values().forEach(exchange -> exchange.marks().clearPeer());
            }
            boolean allShared = true;
            for (SeenSetDelta delta : received.deltas()) {
                RepairExchange exchange = exchange(delta.replica(), shard);
                allShared &= exchange != null;
                if (exchange != null) {
                    exchange.marks().addPeerDots(delta.seen(), delta.durable());
                }
            }
            boolean known = matchFingerprint(received.fingerprint()) || (received.whole() && allShared);
            peerSeenKnown = known;
            if (known) {
                exchanges.values().forEach(exchange -> exchange.marks().onPeerSeenComplete(received.durable()));
            }
            return !known
                    ? SummaryVerdict.UNKNOWN
                    : fingerprint() == received.fingerprint() ? SummaryVerdict.EQUAL : SummaryVerdict.KNOWN;
        }

        private RepairExchange exchange(ReplicaId id, ReplicaContext shard) {
            if (!exchanges.containsKey(id) && idleCounts.containsKey(id.partition())) {
                shard.replica(id); // opens the idle replica
            }
            return exchanges.get(id);
        }

        /** Returns the fingerprint of the local seen-sets. */
        private long fingerprint() {
            long sum = 0;
            for (RepairExchange exchange : exchanges.values()) {
                sum += exchange.local().isRepairable() ? exchange.local().fingerprint() : 0;
            }
            return sum;
        }

        /**
         * Returns true if the fingerprint matches the peer's known seen-sets, or the local ones. In the latter case the
         * local sets are recorded as the peer's.
         */
        private boolean matchFingerprint(long fingerprint) {
            long peerFingerprint = 0;
            for (RepairExchange exchange : exchanges.values()) {
                peerFingerprint += exchange.peerFingerprint();
            }
            long localFingerprint = fingerprint();
            if (peerFingerprint != fingerprint && localFingerprint == fingerprint) {
                exchanges.values().stream()
                        .filter(exchange -> exchange.local().isRepairable())
                        .forEach(exchange ->
                                exchange.marks().setPeerSeen(exchange.replica().seen()));
            }
            return peerFingerprint == fingerprint || localFingerprint == fingerprint;
        }
    }
}
