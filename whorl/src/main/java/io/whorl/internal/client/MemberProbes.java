package io.whorl.internal.client;

import io.whorl.core.membership.liveness.PeerMonitor;
import io.whorl.core.message.ClientMessage;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.internal.call.DataCall.StateCall;

/** Connects a client's {@link PeerMonitor} to its connections. Thread-safe. */
final class MemberProbes implements PeerMonitor.PeerProber {

    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    private final MemberConnections connections;

    MemberProbes(MemberConnections connections) {
        this.connections = connections;
    }

    @Override
    public long nextRequestNumber() {
        return connections.nextRequestNumber();
    }

    /**
     * A member of an older release is asked for the cluster state instead, which needs no right. It must not seem slow because
     * it waits for the voters.
     */
    @Override
    public boolean sendProbe(NodeId member, long number, int partition) {
        byte[] body = connections.answersProbes(member)
                ? new byte[0]
                : connections.format().encode(new StateCall(true));
        return connections.send(member, new ClientMessage.Call(number, TIMEOUT_NANOS, body)) != SendResult.UNREACHABLE;
    }

    /** A client has no other measure of distance, so it takes a lasting latency to another zone for one. */
    @Override
    public long distanceNanos(NodeId member) {
        return connections.zone().isElsewhere(member) ? connections.monitor().roundTripNanos(member) : 0;
    }

    @Override
    public boolean isSuspected(NodeId member) {
        return connections.isClosing(member);
    }

    @Override
    public void onOverdue(NodeId member) {
        connections.onOverdue(member);
    }
}
