package io.whorl.core.node.cluster;

import io.whorl.core.membership.LastCopyCheck;
import io.whorl.core.membership.MembershipStore;
import io.whorl.core.message.LivenessMessage.PeerStatus;
import io.whorl.core.node.runtime.ConnectionTable;
import io.whorl.core.node.runtime.LivenessTable;
import io.whorl.core.node.runtime.NodeContext;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.Departures;
import io.whorl.core.ring.state.RebalanceProgress;
import io.whorl.core.ring.state.Safeguard;
import io.whorl.core.spi.StorageFailure;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has ephemeral members removed that have stopped without completing their leave. Runs on the cluster lane, and polls only while
 * such a member is disconnected.
 *
 * <p>A member that has crashed gets a minute, because its process may restart with its directory, or may only be paused. Then the
 * rules of {@link AutomaticRemoval} apply. The wait would hold up a deployment, so a member is removed at once if it was leaving or
 * closing, or if it is dead while slots move. That needs more: the other members must have every write that it has acknowledged.
 */
public final class EphemeralRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(EphemeralRemoval.class);

    private static final long MAX_DOWNTIME_NANOS = 60_000_000_000L;
    private static final long POLL_NANOS = 250_000_000L;

    private final NodeContext context;
    private final MembershipHost membership;
    private final ConnectionTable connections;
    private final LivenessTable liveness;
    private final AutomaticRemoval removal;
    private final MembershipStore store;

    /** Finds the dead members, unless this node is in a minority or their whole zone is silent. */
    private final DowntimeTracker deaths;

    private final Map<NodeId, Long> lostSince = new TreeMap<>();

    /** The members without a directory that had begun to close when a node joined. Its proposer may not have known that. */
    private List<NodeId> superseded = List.of();

    /** The ephemeral members as they are stored, for those that do not connect after a restart of this node. */
    private List<NodeId> remembered;

    private boolean isPolling;
    private boolean isProposing;

    EphemeralRemoval(
            NodeContext context,
            MembershipHost membership,
            ConnectionTable connections,
            LivenessTable liveness,
            AutomaticRemoval removal) {
        this.context = context;
        this.membership = membership;
        this.connections = connections;
        this.liveness = liveness;
        this.removal = removal;
        this.store = new MembershipStore(context.ports().storage());
        this.remembered = store.ephemeralMembers();
        this.deaths = new DowntimeTracker(0, membership.bugs());
    }

    /** Called when a node has connected or disconnected, or the members have changed. */
    public void watch() {
        context.state().ifPresent(this::remember);
        if (!isPolling && !ephemeralMembers().allMatch(membership::isConnected)) {
            isPolling = true;
            membership.schedule(POLL_NANOS, this::poll);
        }
    }

    void beforeStateChange(ClusterState newer) {
        ClusterState known = context.newestState();
        if (known != null
                && newer.members().stream()
                        .anyMatch(member -> known.member(member.id()).isEmpty())) {
            superseded = known.memberIds().stream()
                    .filter(membership.departures()::contains)
                    .toList();
        }
    }

    /** See {@link Departures#absent}. */
    List<NodeId> absent() {
        return ephemeralMembers()
                .filter(member -> !membership.isResponsive(member))
                .toList();
    }

    /** See {@link Departures#replaceable}. */
    List<NodeId> replaceable() {
        return ephemeralMembers()
                .filter(this::isUnreachable)
                .filter(this::isRedundant)
                .toList();
    }

    /** An ephemeral node also counts the closed members without a directory, because they would keep it from becoming ready. */
    private Stream<NodeId> ephemeralMembers() {
        return context.state().stream()
                .flatMap(state -> state.unremovedIds().stream())
                .filter(member -> isEphemeral(member)
                        || superseded.contains(member)
                        || (membership.isEphemeral() && hasLostData(member)));
    }

    private boolean isEphemeral(NodeId member) {
        return connections.hasEverConnected(member) ? connections.isEphemeral(member) : remembered.contains(member);
    }

    private void remember(ClusterState state) {
        List<NodeId> members =
                state.memberIds().stream().filter(this::isEphemeral).toList();
        if (!members.equals(remembered) && StorageFailure.runUnlessFull(() -> store.saveEphemeralMembers(members))) {
            remembered = members;
        }
    }

    private void poll() {
        ClusterState state = context.newestState();
        List<NodeId> dead = deaths.findOverdue(membership.now(), state, liveness.all(), context.id());
        List<NodeId> lost = ephemeralMembers()
                .filter(this::isUnreachable)
                .filter(member -> dead.contains(member) || wasDeparting(state, member))
                .toList();
        lostSince.keySet().retainAll(lost);
        lost.forEach(member -> lostSince.putIfAbsent(member, membership.now()));
        removal.forgetReturned();
        if (!isProposing && !membership.isClosing() && reachesVoters(state)) {
            lost.stream().filter(member -> isDue(state, member)).findFirst().ifPresent(this::remove);
        }
        isPolling = false;
        watch();
    }

    private boolean isDue(ClusterState state, NodeId member) {
        if (isOverdue(member)) {
            return removal.mayRemove(state, member, "is ephemeral and has been gone for a minute");
        }
        // When all nodes restart, some come up later than others.
        return connections.hasEverConnected(member)
                && (wasDeparting(state, member) || !RebalanceProgress.isStable(state))
                && isRedundant(member);
    }

    private boolean isOverdue(NodeId member) {
        return hasLostData(member) || membership.now() - lostSince.get(member) >= MAX_DOWNTIME_NANOS;
    }

    private void remove(NodeId member) {
        isProposing = true;
        String name = context.describe(member);
        Safeguard safeguard = isOverdue(member) ? removal.safeguardOf(member) : Safeguard.WRITES;
        removal.remove(member, safeguard, failure -> {
            isProposing = false;
            if (failure.isEmpty()) {
                LOG.info(
                        "Node {}: the ephemeral member {} is gone, and was removed. Its slots are rebuilt on other members",
                        context.describe(context.id()),
                        name);
            } else {
                LOG.debug(
                        "Node {}: member {} was not removed: {}",
                        context.id(),
                        name,
                        failure.get().detail());
            }
        });
    }

    private boolean reachesVoters(ClusterState state) {
        return 2 * state.voters().stream().filter(membership::isResponsive).count()
                > state.voters().size();
    }

    /** Returns true if the member is disconnected, and has not answered the probes of other members either. */
    private boolean isUnreachable(NodeId member) {
        return !membership.isConnected(member)
                && liveness.all().stream()
                        .anyMatch(
                                snapshot -> snapshot.member().equals(member) && snapshot.status() != PeerStatus.ALIVE);
    }

    private boolean wasDeparting(ClusterState state, NodeId member) {
        return connections.hasClosed(member)
                || state.member(member).orElseThrow().status() == Member.MembershipStatus.LEAVING;
    }

    private boolean hasLostData(NodeId member) {
        return connections.hasClosed(member) && !membership.isPersistent(member).orElse(true);
    }

    private boolean isRedundant(NodeId member) {
        return LastCopyCheck.objection(context.newestState(), member, Safeguard.WRITES, membership::isResponsive)
                .isEmpty();
    }
}
