package io.whorl.core.node.cluster;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.membership.LastCopyCheck;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.node.runtime.LivenessTable;
import io.whorl.core.node.runtime.NodeContext;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.Safeguard;
import io.whorl.core.spi.Lane;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the removal of members that have been dead for longer than {@code removeAfter}, if that option is set, one at a
 * time. A member that fails the {@link LastCopyCheck} is left to an operator. Runs on the cluster lane.
 */
final class AutomaticRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(AutomaticRemoval.class);
    private static final long SECOND = 1_000_000_000L;
    private static final long TIMEOUT_NANOS = 10 * SECOND;
    private static final long MAX_CHECK_INTERVAL_NANOS = 60 * SECOND;
    private static final int CHECKS_PER_DOWNTIME = 16;

    private final NodeContext context;
    private final MembershipHost membershipHost;
    private final DataLossReporter losses;
    private final LivenessTable liveness;
    private final Lane lane;
    private final DowntimeTracker downtimes;
    private final long maxDowntimeNanos;
    /** The overdue members about which the log has said why they stay. */
    private final Set<NodeId> kept = new TreeSet<>();

    AutomaticRemoval(
            NodeContext context, MembershipHost membershipHost, DataLossReporter losses, LivenessTable liveness) {
        this.context = context;
        this.membershipHost = membershipHost;
        this.losses = losses;
        this.liveness = liveness;
        this.lane = context.guardedLane();
        this.maxDowntimeNanos = context.options()
                .find(NodeOptions.REMOVE_AFTER)
                .map(Duration::toNanos)
                .orElse(0L);
        this.downtimes = new DowntimeTracker(maxDowntimeNanos, membershipHost.bugs());
    }

    void start() {
        if (maxDowntimeNanos > 0) {
            lane.schedule(
                    Math.max(1, Math.min(maxDowntimeNanos / CHECKS_PER_DOWNTIME, MAX_CHECK_INTERVAL_NANOS)),
                    this::check);
        }
    }

    private void check() {
        forgetReturned();
        context.state().ifPresent(this::removeFirstOverdue);
        start();
    }

    private void removeFirstOverdue(ClusterState state) {
        List<NodeId> overdue = downtimes.findOverdue(lane.nanoTime(), state, liveness.all(), context.id());
        overdue.stream()
                .filter(member -> mayRemove(state, member, "has been dead for longer than removeAfter"))
                .findFirst()
                .ifPresent(member -> {
                    LOG.warn(
                            "Node {}: member {} has been dead for {} s, the limit set by removeAfter."
                                    + " Removing it permanently; its slots will be rebuilt on other members",
                            context.describe(context.id()),
                            context.describe(member),
                            maxDowntimeNanos / SECOND);
                    remove(
                            member,
                            safeguardOf(member),
                            failure -> failure.ifPresent(cause -> LOG.warn(
                                    "Node {}: member {} could not be removed: {}",
                                    context.id(),
                                    member,
                                    cause.detail())));
                });
    }

    /**
     * Returns true if an overdue member passes the {@link LastCopyCheck}, and otherwise warns once in each downtime.
     *
     * @param cause why the member is overdue, as a phrase that follows its name
     */
    boolean mayRemove(ClusterState state, NodeId member, String cause) {
        Optional<LastCopyCheck.Objection> objection =
                LastCopyCheck.objection(state, member, safeguardOf(member), membershipHost::isResponsive);
        if (objection.isPresent() && kept.add(member)) {
            LOG.warn(
                    "Node {}: member {} {}, but is not removed, because it {}. Start it; if its data is permanently lost, remove or replace it",
                    context.describe(context.id()),
                    context.describe(member),
                    cause,
                    objection.get().reason());
        }
        return objection.isEmpty();
    }

    /** An overdue member counts as lost, so it is removed even if it may have the only copy of an acknowledged write. */
    Safeguard safeguardOf(NodeId overdue) {
        return LastCopyCheck.safeguardOf(overdue, Safeguard.KEYS, membershipHost.isPersistent(), membershipHost);
    }

    /** Forgets the warnings about members that have returned or are gone. */
    void forgetReturned() {
        kept.removeIf(member -> !liveness.isSuspect(member));
    }

    /** @param done receives the failure, if the proposal has failed */
    void remove(NodeId member, Safeguard safeguard, Consumer<Optional<Failure>> done) {
        losses.warnBeforeChange(new ClusterChange.Remove(member));
        membershipHost.remove(
                member,
                safeguard,
                TIMEOUT_NANOS,
                Callback.of(
                        newState -> {
                            LOG.debug("Node {}: member {} was removed", context.id(), member);
                            done.accept(Optional.empty());
                        },
                        failure -> done.accept(Optional.of(failure))));
    }
}
