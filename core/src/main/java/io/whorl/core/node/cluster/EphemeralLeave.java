package io.whorl.core.node.cluster;

import io.whorl.core.membership.LastCopyCheck;
import io.whorl.core.message.value.Callback;
import io.whorl.core.node.runtime.ConnectionTable;
import io.whorl.core.node.runtime.NodeContext;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.RebalanceProgress;
import io.whorl.core.ring.state.Safeguard;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an ephemeral node leave when it is closed. Runs on the cluster lane.
 *
 * <p>The epoch that marks the node as leaving also passes its vote on. Its slots then move away like those of any leaving
 * member. The node gives up when its time runs out, and leaves the rest to {@link EphemeralRemoval}. It also gives up as soon as no
 * member stays to receive the data.
 *
 * <p>When all nodes close together, most of them thus stop as leaving members. They may start again with their directories, so
 * a node revokes a leave that an earlier incarnation has requested.
 */
final class EphemeralLeave {
    private static final Logger LOG = LoggerFactory.getLogger(EphemeralLeave.class);

    private static final long POLL_NANOS = 50_000_000L;
    private static final long PROPOSAL_TIMEOUT_NANOS = 5_000_000_000L;

    /** The time after the timeout in which the node still passes its vote on, and aborts the moves that writes depend on. */
    private static final long WIND_DOWN_NANOS = 2_000_000_000L;

    /** Longer than it takes to replace a broken connection. */
    private static final long RECONNECT_NANOS = 5_000_000_000L;

    private enum LeavePhase {
        /** This incarnation has not asked to leave. */
        STAYING,
        /** The application or an operator has asked, or the voters are too old to revoke the leave. */
        REQUESTED,
        /** The node is being closed, and hands over its slots. */
        HANDING_OVER,
        /** The time has run out. */
        WINDING_DOWN,
        ENDED
    }

    private final NodeContext context;
    private final ConnectionTable connections;
    private final ClusterHost cluster;
    private final Set<ClusterChange> inFlight = new LinkedHashSet<>();

    private LeavePhase phase = LeavePhase.STAYING;
    private long deadline;
    private long successorSeenAt;
    private Runnable done = () -> {};

    EphemeralLeave(NodeContext context, ConnectionTable connections, ClusterHost cluster) {
        this.context = context;
        this.connections = connections;
        this.cluster = cluster;
    }

    void onLeaveRequested() {
        if (phase == LeavePhase.STAYING) {
            phase = LeavePhase.REQUESTED;
        }
    }

    boolean isClosing() {
        return phase != LeavePhase.STAYING && phase != LeavePhase.REQUESTED;
    }

    /** Returns true if the node must begin no further move. */
    boolean hasGivenUp() {
        return phase == LeavePhase.WINDING_DOWN || phase == LeavePhase.ENDED;
    }

    /** Returns the change that revokes the leave of an earlier incarnation, if there is such a leave. */
    Optional<ClusterChange> revocation(ClusterState state) {
        return state.member(context.id())
                .filter(self -> phase == LeavePhase.STAYING
                        && cluster.membership().isEphemeral()
                        && self.status() == Member.MembershipStatus.LEAVING)
                .map(self -> new ClusterChange.Admit(self, Optional.empty()));
    }

    /** Lets the leave go on if a voter of an older version has ignored the {@link #revocation}. */
    void onRevocationAnswered(ClusterState state) {
        if (revocation(state).isPresent()) {
            onLeaveRequested();
        }
    }

    /** @param whenDone run once, when the node has left, has stopped, or has given up */
    void start(long timeoutNanos, Runnable whenDone) {
        done = whenDone;
        if (phase == LeavePhase.ENDED || context.state().isEmpty()) {
            end();
        } else {
            phase = LeavePhase.HANDING_OVER;
            successorSeenAt = cluster.membership().now();
            deadline = cluster.membership().now() + timeoutNanos;
            poll();
        }
    }

    /** Called when the node's membership has ended, or the node stops. */
    void end() {
        phase = LeavePhase.ENDED;
        Runnable waiting = done;
        done = () -> {};
        waiting.run();
    }

    private void poll() {
        if (phase == LeavePhase.ENDED) {
            return;
        }
        ClusterState state = context.newestState();
        if (stayingMembers(state).stream().anyMatch(cluster.membership()::isConnected)) {
            successorSeenAt = cluster.membership().now();
        }
        if (isClusterClosing(state)) {
            LOG.info(
                    "Node {} closes without leaving, because no member stays to take over",
                    context.describe(context.id()));
            end();
            return;
        }
        long overdueNanos = cluster.membership().now() - deadline;
        if (overdueNanos >= 0) {
            phase = LeavePhase.WINDING_DOWN;
        }
        List<ClusterChange> needed = neededChanges(state);
        if (overdueNanos >= WIND_DOWN_NANOS || (overdueNanos >= 0 && needed.isEmpty() && !cluster.isProposingMoves())) {
            LOG.warn(
                    "Node {} closes before it has handed over all its data: {}. {}",
                    context.describe(context.id()),
                    describeDelay(state),
                    describeConsequence(state));
            end();
        } else {
            needed.forEach(this::propose);
            cluster.membership().schedule(POLL_NANOS, this::poll);
        }
    }

    /**
     * Members that are merely disconnected may come back. But if another one has closed before it had handed over its slots,
     * this node has probably missed their goodbyes.
     */
    private boolean isClusterClosing(ClusterState state) {
        boolean isDeserted = cluster.membership().now() - successorSeenAt >= RECONNECT_NANOS
                && state.unremovedIds().stream()
                        .filter(connections::hasClosed)
                        .anyMatch(state.ring().nodes()::contains);
        return isDeserted
                || stayingMembers(state).isEmpty()
                || 2 * state.voters().stream().filter(connections::hasClosed).count()
                        >= state.voters().size();
    }

    private List<NodeId> stayingMembers(ClusterState state) {
        return state.members().stream()
                .filter(member -> member.status() == Member.MembershipStatus.ACTIVE)
                .map(Member::id)
                .filter(member -> !member.equals(context.id()) && !connections.hasSentGoodbye(member))
                .toList();
    }

    private List<ClusterChange> neededChanges(ClusterState state) {
        if (state.member(context.id()).orElseThrow().status() == Member.MembershipStatus.ACTIVE) {
            // Otherwise the vote would go to members that may never learn of it.
            boolean hasSuccessor = stayingMembers(state).stream().anyMatch(cluster.membership()::isResponsive);
            return hasSuccessor ? List.of(new ClusterChange.Leave(context.id())) : List.of();
        }
        // No write succeeds without the owner of a slot that is being removed.
        return state.layout().moves().stream()
                .filter(move -> phase == LeavePhase.WINDING_DOWN
                        && move.phase() == MovePhase.REMOVING
                        && move.involves(context.id()))
                .<ClusterChange>map(move ->
                        new ClusterChange.AbortMove(new ClusterChange.MoveId(move.partition(), move.startEpoch())))
                .toList();
    }

    private void propose(ClusterChange change) {
        if (inFlight.add(change)) {
            cluster.membership()
                    .change(change, PROPOSAL_TIMEOUT_NANOS, Callback.of(state -> inFlight.remove(change), failure -> {
                        inFlight.remove(change);
                        LOG.debug("Node {}: {} was not applied: {}", context.id(), change, failure.detail());
                    }));
        }
    }

    private String describeDelay(ClusterState state) {
        List<String> silent = stayingMembers(state).stream()
                .filter(member -> !cluster.membership().isResponsive(member))
                .map(state::describe)
                .toList();
        return silent.isEmpty()
                ? RebalanceProgress.slotsLeft(state)
                        + " slots are left to move; raise leaveTimeout and the platform's grace period"
                : "there is no response from " + silent;
    }

    private String describeConsequence(ClusterState state) {
        List<NodeId> staying = stayingMembers(state).stream()
                .filter(cluster.membership()::isResponsive)
                .toList();
        if (LastCopyCheck.objection(state, context.id(), Safeguard.WRITES, staying::contains)
                .isEmpty()) {
            return "The other members will remove it and rebuild its replicas";
        }
        return "The members that stay may lack some of its writes, or a majority for registers"
                + (cluster.membership().isPersistent() ? ": keep its data directory, and start it again" : "");
    }
}
