package io.whorl.internal.client;

import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.DeadlineClock;
import io.whorl.core.coordinate.PeerClock;
import io.whorl.core.membership.UnresolvedNames;
import io.whorl.core.membership.liveness.PeerMonitor;
import io.whorl.core.message.ClientMessage;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.handshake.HandshakeRejection;
import io.whorl.core.message.handshake.Hello;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.node.admission.AdmissionController;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.RandomSource;
import io.whorl.core.spi.Transport;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.core.version.DotSet;
import io.whorl.internal.call.CallFormat;
import io.whorl.internal.call.ClientCall;
import io.whorl.internal.call.DataCall;
import io.whorl.internal.call.DataCall.StateCall;
import io.whorl.internal.call.UnknownRetirementException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client's connections to the members, and the calls in flight on them. Also keeps the client's cluster state up to
 * date.
 */
public final class MemberConnections implements Transport.Sink {
    private static final long REFRESH_NANOS = 5_000_000_000L;
    private static final long RELEASE_RETRY_NANOS = 5_000_000L;
    static final long DISCOVERY_INTERVAL_NANOS = 200_000_000L;
    /** A TLS handshake can take seconds in a new JVM on a busy machine. */
    private static final long MAX_CONNECT_WAIT_NANOS = 5_000_000_000L;
    /** The request number of discovery calls, which go to addresses whose node ids are still unknown. */
    private static final long DISCOVERY_REQUEST = 0;
    /** The fingerprint of calls that concern no particular bucket. */
    private static final long NO_BUCKET = 0;

    private final List<Address> contactPoints;
    private final AtomicLong nextDiscovery;
    private final Transport transport;
    private final Lane timer;
    private final PlantedBugs bugs;
    private final NodeId id;
    private final ClusterBinding binding;
    private final CallAdmission admission;
    private final ClientZone zone;
    private final CallFormat format = new CallFormat(this::resolveRetirements);
    private final Map<NodeId, Long> connected = new ConcurrentHashMap<>();
    /** For members without a connection, the time at which a call first waited for one. */
    private final Map<NodeId, Long> awaitedSince = new ConcurrentHashMap<>();

    private final Map<Long, OutgoingCall<?>> inFlight = new ConcurrentHashMap<>();
    private final Map<Long, ReplicaRead> replicaReads = new ConcurrentHashMap<>();
    /** The members whose last handshake showed a release that serves a {@link ReplicaRead} and local requests. */
    private final Set<NodeId> replicaReaders = ConcurrentHashMap.newKeySet();

    /** Has no entry for a member of an older release. */
    private final Map<NodeId, PeerClock> clocks = new ConcurrentHashMap<>();

    private final AtomicLong requestIds = new AtomicLong();
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private final PeerMonitor monitor;
    private final UnresolvedNames unresolved = new UnresolvedNames();

    /** The members that have announced that they are about to close. */
    private final Set<NodeId> closing = ConcurrentHashMap.newKeySet();

    private volatile ClusterState state;
    private volatile Optional<String> lastRejection = Optional.empty();
    private volatile Runnable progressListener = () -> {};

    /** The members that may execute a call. */
    private enum CallScope {
        ANY_MEMBER,
        OWN_ZONE,
        ONE_MEMBER
    }

    MemberConnections(
            String clusterName,
            String zone,
            List<Address> contactPoints,
            Transport transport,
            Lane timer,
            RandomSource random,
            PlantedBugs bugs) {
        this.zone = new ClientZone(zone, this);
        this.contactPoints = contactPoints;
        this.nextDiscovery = new AtomicLong(timer.nanoTime());
        this.transport = transport;
        this.timer = timer;
        this.bugs = bugs;
        this.monitor = new PeerMonitor(timer, new MemberProbes(this));
        this.admission = new CallAdmission(timer, bugs);
        this.id = new NodeId(random.nextIdentity());
        this.binding = new ClusterBinding(clusterName, id, random.nextIdentity(), timer::nanoTime, bugs);
    }

    NodeId id() {
        return id;
    }

    ClientZone zone() {
        return zone;
    }

    public Optional<ClusterState> state() {
        return Optional.ofNullable(state);
    }

    /** Sets the task that runs, on any thread, when a member has connected or a newer cluster state has arrived. */
    void onProgress(Runnable listener) {
        progressListener = listener;
    }

    UnresolvedNames unresolvedNames() {
        return unresolved;
    }

    /** Returns the reason why a member last rejected this client, if any. */
    Optional<String> lastRejection() {
        return lastRejection;
    }

    /**
     * Returns the reason for which calls fail if another cluster has replaced this client's: no member is connected,
     * and a node of another cluster has responded instead.
     *
     * @param graceNanos how long ago that node must first have responded
     */
    Optional<String> replacement(long graceNanos) {
        return connected.isEmpty() ? binding.otherClusterFor(graceNanos) : Optional.empty();
    }

    boolean isConnected(NodeId node) {
        return connected.containsKey(node);
    }

    /**
     * Returns true if a call to this member should wait, because an attempt to connect is in progress. Calls wait for a
     * limited time per outage, so that a member whose handshakes hang does not delay every call.
     */
    boolean shouldAwaitConnection(NodeId member) {
        if (!transport.isConnecting(member)) {
            return false;
        }
        long now = timer.nanoTime();
        return now - awaitedSince.computeIfAbsent(member, first -> now) < MAX_CONNECT_WAIT_NANOS;
    }

    boolean isUnresponsive(NodeId node) {
        return monitor.isSilent(node) || isClosing(node);
    }

    boolean isClosing(NodeId member) {
        return closing.contains(member);
    }

    PeerMonitor monitor() {
        return monitor;
    }

    /** Returns true if the member's release knows {@link ClientMessage.Call#isProbe}. It also reports its clock then. */
    boolean answersProbes(NodeId member) {
        return clocks.containsKey(member);
    }

    /**
     * Returns true if a request should prefer another member. In a flood, this client's own load may be what makes the member
     * slow. Moving that load from one member to the next would reorder its writes, so it avoids only a member that has stalled,
     * or that stays slower than this client's admission control would let its load make it.
     *
     * @param hasQueued true if the request had to wait for admission
     */
    boolean isAvoided(NodeId member, int partition, boolean hasQueued) {
        if (!monitor.isAvoided(member, partition)) {
            return false;
        }
        return monitor.isStalling(member)
                || monitor.silenceNanos(member) > monitor.usualNanos(member)
                || (monitor.slowNanos(member) > CallAdmission.ADAPTATION_NANOS
                        && monitor.roundTripNanos(member) > CallAdmission.MAX_OWN_DELAY_NANOS)
                || !(hasQueued || admission.isFlooding());
    }

    /** Returns the members that a request prefers, with the sick ones last if the first one {@linkplain #isAvoided is avoided}. */
    List<NodeId> byHealth(List<NodeId> preferred, int partition, boolean hasQueued) {
        if (preferred.isEmpty()
                || (isConnected(preferred.get(0)) && !isAvoided(preferred.get(0), partition, hasQueued))) {
            return preferred;
        }
        List<NodeId> sorted = new ArrayList<>(preferred);
        monitor.sort(sorted, sorted.size(), partition);
        return sorted;
    }

    /**
     * Returns the admission controller of the first of these members that is connected and responsive. Returns null if
     * there is none: such a request waits for a connection or goes to any member, and its latency says nothing about load.
     */
    AdmissionController admissionOf(List<NodeId> preferred) {
        for (int i = 0; i < preferred.size(); i++) {
            NodeId member = preferred.get(i);
            if (isConnected(member) && !isUnresponsive(member)) {
                return admission.of(member);
            }
        }
        return null;
    }

    /**
     * Requests the cluster state from all contact points, unless that was done very recently. There may be no node at
     * those addresses.
     */
    void discover() {
        long now = timer.nanoTime();
        long due = nextDiscovery.get();
        if (now - due < 0 || !nextDiscovery.compareAndSet(due, now + DISCOVERY_INTERVAL_NANOS)) {
            return;
        }
        StateCall call = new StateCall();
        long deadline = timer.nanoTime() + REFRESH_NANOS;
        inFlight.put(
                DISCOVERY_REQUEST,
                new OutgoingCall<>(
                        this, DISCOVERY_REQUEST, call, NO_BUCKET, List.of(), deadline, new RefreshCallback()));
        byte[] body = format.encode(call);
        for (Address contactPoint : contactPoints) {
            transport.send(
                    contactPoint, new Envelope(0, 0, new ClientMessage.Call(DISCOVERY_REQUEST, REFRESH_NANOS, body)));
        }
    }

    /**
     * Restarts discovery if no member is connected. All known members may have been replaced while the client was idle.
     */
    void discoverIfDisconnected() {
        if (connected.isEmpty()) {
            discover();
        }
    }

    /**
     * Sends a call to any member.
     *
     * @param preferred the members to try first, in order
     */
    public <R> void call(ClientCall<R> call, List<NodeId> preferred, long timeoutNanos, Callback<R> callback) {
        startCall(call, NO_BUCKET, CallScope.ANY_MEMBER, preferred, timeoutNanos, callback);
    }

    /**
     * Sends a call to a member, which executes it only if the bucket with the call's number is this one.
     *
     * @param options the remaining timeout, and whether only members of the client's zone may execute the call
     */
    <R> void call(
            DataCall<R> call,
            BucketDefinition bucket,
            List<NodeId> preferred,
            CoordinatorOptions options,
            Callback<R> callback) {
        CallScope scope = options.isLocal() ? CallScope.OWN_ZONE : CallScope.ANY_MEMBER;
        startCall(call, bucket.fingerprint(), scope, preferred, options.timeoutNanos(), callback);
    }

    /** Sends a call to this member only. */
    <R> void call(ClientCall<R> call, NodeId member, long timeoutNanos, Callback<R> callback) {
        startCall(call, NO_BUCKET, CallScope.ONE_MEMBER, List.of(member), timeoutNanos, callback);
    }

    private <R> void startCall(
            ClientCall<R> call,
            long fingerprint,
            CallScope scope,
            List<NodeId> preferred,
            long timeoutNanos,
            Callback<R> callback) {
        long number = nextRequestNumber();
        OutgoingCall<R> outgoing = new OutgoingCall<>(
                this, number, call, fingerprint, preferred, timer.nanoTime() + timeoutNanos, callback);
        if (scope == CallScope.ONE_MEMBER) {
            outgoing.pinToPreferred();
        } else if (scope == CallScope.OWN_ZONE) {
            outgoing.restrictToZone();
        }
        inFlight.put(number, outgoing);
        outgoing.start();
    }

    /** Fetches the latest cluster state, and adopts it before invoking the callback. */
    void refresh(long timeoutNanos, Callback<ClusterState> callback) {
        call(new StateCall(), List.of(), timeoutNanos, adopting(callback));
    }

    /** Like {@link #refresh}, but fetches the state that the nearest member knows, which waits for no voter. */
    void refreshNearby(long timeoutNanos, Callback<ClusterState> callback) {
        call(new StateCall(true), List.of(), timeoutNanos, adopting(callback));
    }

    /** Returns a callback that adopts the state that it receives, and then passes on the newest known state. */
    Callback<ClusterState> adopting(Callback<ClusterState> callback) {
        return new Callback<>() {
            @Override
            public void onSuccess(ClusterState newest) {
                adopt(newest);
                callback.onSuccess(state);
            }

            @Override
            public void onFailure(Failure failure) {
                callback.onFailure(failure);
            }
        };
    }

    private void adopt(ClusterState newest) {
        List<Member> before;
        synchronized (this) {
            boolean newer = state == null || newest.epoch() > state.epoch() || newest.lineage() != state.lineage();
            if (!newer) {
                return;
            }
            before = state == null ? List.of() : state.members();
            state = newest;
        }
        for (Member member : newest.members()) {
            transport.addPeer(member.id(), member.address());
        }
        for (Member member : before) {
            if (newest.member(member.id()).isEmpty()) {
                transport.removePeer(member.id());
                awaitedSince.remove(member.id());
                replicaReaders.remove(member.id());
                clocks.remove(member.id());
            }
        }
        progressListener.run();
    }

    /** Resolves the retirement number in a dot set to the retired actors that it denotes. */
    private DotSet resolveRetirements(DotSet dots) {
        ClusterState known = state;
        if (dots.retiredThrough() != 0
                && (known == null
                        || dots.retiredThrough() > known.retirement().retired().latestNumber())) {
            throw new UnknownRetirementException(dots.retiredThrough());
        }
        return dots.retiredThrough() == 0
                ? dots
                : dots.resolved(known.retirement().retired());
    }

    /**
     * Returns the connected members in the order in which to try them: preferred members first, then those in the
     * client's zone, and unresponsive ones last.
     */
    List<NodeId> candidates(List<NodeId> preferred) {
        List<NodeId> ordered = new ArrayList<>();
        for (NodeId member : preferred) {
            if (connected.containsKey(member)) {
                ordered.add(member);
            }
        }
        List<NodeId> others = new ArrayList<>(connected.keySet());
        others.removeAll(ordered);
        Collections.sort(others);
        // Rotate to spread the load over the members.
        Collections.rotate(others, (int) (requestIds.get() % Math.max(1, others.size())));
        zone.sortNearFirst(others);
        monitor.sort(others, others.size(), 0);
        ordered.addAll(others);
        List<NodeId> unresponsive =
                ordered.stream().filter(this::isUnresponsive).toList();
        ordered.removeAll(unresponsive);
        ordered.addAll(unresponsive);
        return ordered;
    }

    SendResult send(NodeId member, ClientMessage.Call call) {
        Long peerIncarnation = connected.get(member);
        if (peerIncarnation == null) {
            return SendResult.UNREACHABLE;
        }

        return transport.send(member, new Envelope(peerIncarnation, 0, call));
    }

    /** See {@link PeerClock#earliestAt}. */
    long onClockOf(NodeId member, long nanoTime) {
        PeerClock clock = clocks.get(member);
        Long incarnation = connected.get(member);
        return clock == null || incarnation == null ? DeadlineClock.NONE : clock.earliestAt(incarnation, nanoTime);
    }

    /** Moves the reads that wait for an overdue member to other members. */
    void onOverdue(NodeId member) {
        if (monitor.isSilent(member)) {
            avoid(member);
        }
        inFlight.values().forEach(outgoing -> outgoing.hedge(member));
    }

    /** Keeps queued requests and replica reads from waiting for a member that is disconnected or unresponsive. */
    private void avoid(NodeId member) {
        admission.forget(member);
        replicaReads.values().forEach(read -> read.avoid(member));
    }

    Lane timer() {
        return timer;
    }

    PlantedBugs bugs() {
        return bugs;
    }

    CallFormat format() {
        return format;
    }

    long nextRequestNumber() {
        return requestIds.incrementAndGet();
    }

    /** Returns true if the member can be asked for its own replica now. */
    boolean servesReplicaReads(NodeId member) {
        return replicaReaders.contains(member) && isConnected(member) && !isUnresponsive(member);
    }

    boolean supportsLocalRequests(NodeId member) {
        return replicaReaders.contains(member);
    }

    void addReplicaRead(long number, ReplicaRead read) {
        replicaReads.put(number, read);
    }

    /** Like {@link #removeCall}. */
    boolean removeReplicaRead(long number) {
        return replicaReads.remove(number) != null;
    }

    /** Removes a completed call. Returns false if it was already removed. */
    boolean removeCall(long number) {
        return inFlight.remove(number) != null;
    }

    @Override
    public Hello hello() {
        return binding.hello();
    }

    @Override
    public Optional<HandshakeRejection> checkPeer(Hello peer, Optional<Address> reachedAt) {
        Optional<HandshakeRejection> rejection = binding.admit(peer);
        rejection.ifPresent(own -> onRejected(own, reachedAt));
        if (rejection.isEmpty() && peer.clock() != DeadlineClock.NONE) {
            clocks.put(peer.node(), new PeerClock(peer.incarnation(), peer.clock(), timer.nanoTime()));
        } else if (rejection.isEmpty()) {
            clocks.remove(peer.node());
        }
        if (rejection.isEmpty() && peer.level() >= ClusterLevel.TRANSACTIONS) {
            replicaReaders.add(peer.node());
        } else {
            replicaReaders.remove(peer.node());
        }
        return rejection;
    }

    @Override
    public void onRejected(HandshakeRejection rejection, Optional<Address> reachedAt) {
        lastRejection = Optional.of(rejection.reason());
        binding.onRejection(rejection);
    }

    @Override
    public void onResolved(Address name, List<Address> addresses) {
        unresolved.onResolved(name, addresses);
    }

    @Override
    public void onConnected(NodeId peer, long peerIncarnation) {
        monitor.onConnected(peer);
        closing.remove(peer);
        binding.onMemberSeen();
        connected.put(peer, peerIncarnation);
        lastRejection = Optional.empty();
        progressListener.run();
    }

    @Override
    public void onDisconnected(NodeId peer, long peerIncarnation) {
        binding.onMemberSeen();
        if (connected.remove(peer, peerIncarnation)) {
            monitor.onDisconnected(peer);
        }
        awaitedSince.remove(peer);
        boolean hasSaidGoodbye = closing.remove(peer);
        inFlight.values().forEach(outgoing -> outgoing.onDisconnect(peer));
        avoid(peer);
        if (hasSaidGoodbye) {
            callSuccessorOf(peer);
        }
    }

    @Override
    public void onReceived(NodeId from, long peerIncarnation, Envelope envelope) {
        if (envelope.message() instanceof ClientMessage.CallResponse response) {
            long now = timer.nanoTime();
            monitor.onResponse(from, response.request(), now);
            if (monitor.precedesProbe(from, response.request())) {
                // The probe waits in the connection behind this client's own calls, and that queue is moving.
                monitor.onActivity(from);
            }

            PeerClock clock = clocks.get(from);
            if (clock != null) {
                clock.onReading(peerIncarnation, envelope.instant(), now);
            }
            if (response.request() == ClientMessage.GOODBYE) {
                onGoodbye(from, peerIncarnation);
            }
            dispatch(from, response);
            ClusterState known = state;
            if (known != null && envelope.epoch() > known.epoch() && refreshing.compareAndSet(false, true)) {
                refresh(REFRESH_NANOS, new RefreshCallback());
            }
        }
    }

    /** Fetches the closing member's cluster state before releasing it, because an idle client may not know its successor. */
    private void onGoodbye(NodeId member, long incarnation) {
        closing.add(member);
        Runnable release = () -> release(member, incarnation);
        call(
                new StateCall(true),
                member,
                REFRESH_NANOS,
                adopting(Callback.of(known -> release.run(), failure -> release.run())));
    }

    /** Members say goodbye only to clients that have called them, and the closed member may have been the only such one. */
    private void callSuccessorOf(NodeId closed) {
        ClusterState known = state;
        if (known != null && known.memberIds().stream().anyMatch(member -> !member.equals(closed))) {
            refreshNearby(REFRESH_NANOS, Callback.of(newest -> {}, failure -> {}));
        }
    }

    /** Tells a member that has said goodbye that it may close, as soon as no write of this client depends on it. */
    private void release(NodeId member, long incarnation) {
        if (!Long.valueOf(incarnation).equals(connected.get(member))) {
            return;
        }
        ClientMessage release = new ClientMessage.Call(ClientMessage.GOODBYE, REFRESH_NANOS, new byte[0]);
        if (inFlight.values().stream().anyMatch(outgoing -> outgoing.dependsOn(member))
                || transport.send(member, new Envelope(incarnation, 0, release)) == SendResult.FULL) {
            timer.schedule(RELEASE_RETRY_NANOS, () -> release(member, incarnation));
        }
    }

    private void dispatch(NodeId from, ClientMessage.CallResponse response) {
        Long number = response.request();
        OutgoingCall<?> outgoing = inFlight.get(number);
        if (outgoing != null) {
            // Unlike a replica read, this response has passed through a lane.
            monitor.onActivity(from);
            outgoing.onResponse(from, response.body());
            return;
        }
        ReplicaRead read = replicaReads.get(number);
        if (read != null) {
            read.onResponse(from, response.body());
        }
    }

    /**
     * Adopts the fetched cluster state. If the fetch fails, the next response shows again that a newer state exists,
     * and triggers another fetch.
     */
    private final class RefreshCallback implements Callback<ClusterState> {
        @Override
        public void onSuccess(ClusterState newest) {
            adopt(newest);
            refreshing.set(false);
        }

        @Override
        public void onFailure(Failure failure) {
            lastRejection = Optional.of(failure.detail());
            refreshing.set(false);
        }
    }
}
