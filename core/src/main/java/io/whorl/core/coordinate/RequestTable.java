package io.whorl.core.coordinate;

import io.whorl.core.coordinate.RequestMap.NumberedRequest;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.meter.DrainRate;
import io.whorl.core.meter.Gauge;
import io.whorl.core.meter.Gauges;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Lane;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;

/**
 * The requests in flight on one shard. The table routes responses, disconnections and new cluster states to them, and
 * reports how close the shard is to its capacity. Confined to the shard's lane.
 */
public final class RequestTable {
    /** The load at which the shard rejects anti-entropy and skips optional work. */
    private static final double BUSY_LOAD = 0.5;

    private final Lane lane;
    private final PeerNetwork network;

    private final Gauges gauges;
    private final int capacity;
    private final DoubleSupplier inboxLoad;
    private final Runnable onRequest;
    private final DeadlineTracker deadlines;
    private final RequestMap requests = new RequestMap();
    private final DrainRate drainRate = new DrainRate();
    private boolean stopped;

    /**
     * @param network issues the request numbers
     * @param capacity the maximum number of requests in flight
     * @param inboxLoad how full the shard's inbox is, from 0 to 1
     * @param onRequest called whenever a request is added
     */
    public RequestTable(
            Lane lane, PeerNetwork network, Gauges gauges, int capacity, DoubleSupplier inboxLoad, Runnable onRequest) {

        this.lane = lane;
        this.network = network;

        this.gauges = gauges;
        this.capacity = capacity;
        this.inboxLoad = inboxLoad;
        this.onRequest = onRequest;
        this.deadlines = new DeadlineTracker(lane);
    }

    /** Adds a request, and returns the number that its messages and their responses carry. */
    public long add(InFlightRequest request) {
        return add(network.nextRequestNumber(), request);
    }

    /**
     * Adds a request that forwards a write. Forwards have a sequence of their own, by which the receiver detects
     * duplicates.
     */
    long addForward(InFlightRequest request) {
        return add(network.nextForwardNumber(), request);
    }

    private long add(long number, InFlightRequest request) {
        onRequest.run();
        requests.put(number, request, lane.trace());
        gauges.set(Gauge.REQUESTS_UNDER_WAY, requests.size());
        return number;
    }

    /** Removes a request. Later responses with its number are dropped. */
    public void remove(long number) {
        if (requests.remove(number)) {
            gauges.set(Gauge.REQUESTS_UNDER_WAY, requests.size());
            drainRate.recordDeparture(lane.nanoTime(), requests.size() > 0);
        }
    }

    DeadlineTracker deadlines() {
        return deadlines;
    }

    /** Passes a response to the request whose number it carries. */
    public void onResponse(NodeId from, ReplicaMessage response) {
        long number = response.request();

        InFlightRequest request = requests.get(number);
        if (request != null) {
            request.onResponse(from, response);
        }
    }

    /** Notifies every request that the peer will not respond to anything sent to it so far. */
    public void onDisconnected(NodeId peer) {

        forEach(request -> request.onDisconnected(peer));
    }

    /** Notifies every request of a new cluster state. A request restarts if the slots of its partition have changed. */
    public void onStateChanged(ClusterState state) {
        forEach(request -> request.onStateChanged(state));
    }

    /** Fails every request with the outcome that is known of it. No request may start afterwards. */
    public void stop(FailureType kind, String detail) {
        stopped = true;
        forEach(request -> request.abort(kind, detail));
        requests.clear();
    }

    private void forEach(Consumer<InFlightRequest> action) {
        for (NumberedRequest entry : requests.sortedByNumber()) {
            entry.trace().run(() -> action.accept(entry.request()));
        }
    }

    /** Returns true after {@link #stop}. */
    public boolean isStopped() {
        return stopped;
    }

    /** Returns true if a caller is waiting for a response from the peer. */
    public boolean awaits(NodeId peer) {
        return requests.anyMatch(request -> request.awaits(peer));
    }

    /** See {@link InFlightRequest#isUnsettledWrite}. */
    public boolean hasUnsettledWrite(Predicate<RequestParameters> filter, long beganByNanos) {
        return requests.anyMatch(request -> request.isUnsettledWrite(filter, beganByNanos));
    }

    /** Returns the number of requests in flight. */
    public int size() {
        return requests.size();
    }

    /** Returns true if no further request may start. */
    public boolean isFull() {
        return requests.size() >= capacity;
    }

    /** Estimates how long it takes until an eighth of the requests in flight have completed. */
    public long retryAfterNanos() {
        return drainRate.nanosFor(Math.max(1, requests.size() / 8), lane.nanoTime());
    }

    /**
     * Returns how busy callers and peers keep the shard, from 0 to 1. Background work should wait while the load is
     * high.
     */
    public double load() {
        return Math.max(inboxLoad.getAsDouble(), (double) requests.size() / capacity);
    }

    /**
     * Returns true if optional work is skipped: hedged reads, read repair, and waiting for acknowledgements beyond the
     * quorum.
     */
    public boolean isBusy() {
        return load() >= BUSY_LOAD;
    }
}
