package io.whorl.core.cluster;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.runtime.NodeContext;
import io.whorl.core.runtime.Outbox;
import io.whorl.core.spi.Transport;
import io.whorl.core.state.ClusterState;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides when a member is ready, and notifies the listener once.
 *
 * <p>A member without connections would reject its first requests for lack of a quorum. It is therefore ready once it
 * is connected to all other members, or has tried for a while. Used on the cluster lane, except for
 * {@link #isAnnounced}.
 */
public final class ReadinessTracker {
    /**
     * How many discovery intervals a member waits for its connections. With the default interval this is one second.
     */
    private static final int TIMEOUT_IN_DISCOVERY_INTERVALS = 20;

    /** How many of those timeouts a member waits at most while connection attempts are in progress. */
    private static final int MAX_WAITS = 10;

    private final NodeContext context;
    private final Outbox outbox;
    private final AtomicBoolean announced = new AtomicBoolean();

    ReadinessTracker(NodeContext context, Outbox outbox) {
        this.context = context;
        this.outbox = outbox;
    }

    /** Starts waiting for connections. Called when the node has its first cluster state. */
    void start() {
        announceIfConnected();
        announceLater(MAX_WAITS);
    }

    /** Returns true if the listener has been notified. */
    public boolean isAnnounced() {
        return announced.get();
    }

    /** Notifies the listener if all members are reachable. */
    public void announceIfConnected() {
        ClusterState state = context.newestState();
        if (state != null && state.members().stream().map(Member::id).allMatch(outbox::isReachable)) {
            announce();
        }
    }

    private void announceLater(int waits) {
        long timeout = TIMEOUT_IN_DISCOVERY_INTERVALS * context.options().nanos(NodeOptions.DISCOVERY_INTERVAL);
        context.ports()
                .cluster()
                .schedule(timeout, () -> context.runGuarded(() -> announceUnlessConnecting(waits - 1)));
    }

    private void announceUnlessConnecting(int waits) {
        if (waits > 0
                && context.ports().transport().filter(this::isWorthWaitingFor).isPresent()) {
            announceLater(waits);
        } else {
            announce();
        }
    }

    /**
     * A new JVM on a busy machine can need seconds for its first connections, especially with TLS. Without TLS, the node
     * waits for them only while it lacks a majority, so that one silent member does not delay every start.
     */
    private boolean isWorthWaitingFor(Transport transport) {
        List<NodeId> members =
                context.newestState().members().stream().map(Member::id).toList();
        if (members.stream().anyMatch(transport::isEstablishingTls)) {
            return true;
        }
        long reachable = members.stream().filter(outbox::isReachable).count();
        return 2 * reachable <= members.size() && members.stream().anyMatch(transport::isConnecting);
    }

    private void announce() {
        if (announced.compareAndSet(false, true)) {
            outbox.onReady();
            context.listener().onReady(context.newestState());
        }
    }
}
