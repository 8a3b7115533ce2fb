package io.whorl.core.node.cluster;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.value.Callback;
import io.whorl.core.node.runtime.NodeContext;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Raises the cluster to the level of spare gates once the members that missed its first transaction are back. It gives
 * up if a member may run an older release: that member's upgrade must remain reversible, and its backups close no spare gate.
 */
final class PendingLevelRaise {
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    private final NodeContext context;
    private final ClusterHost cluster;
    private final AtomicBoolean isStarted = new AtomicBoolean();

    PendingLevelRaise(NodeContext context, ClusterHost cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /** Starts the attempts, which run on the cluster lane. Callable on any thread; repeated calls have no effect. */
    void start() {
        if (!isStarted.getAndSet(true)) {
            attemptAfter(0);
        }
    }

    private void attemptAfter(long delayNanos) {
        context.guardedLane().schedule(delayNanos, this::attempt);
    }

    /** While a member is down, the change is refused locally. */
    private void attempt() {
        ClusterState state = context.newestState();
        if (context.hasEnded() || state.level() >= ClusterLevel.SPARE_GATES || !areAllKnownToSupportIt(state)) {
            return;
        }
        ClusterChange raise = new ClusterChange.RaiseLevel(ClusterLevel.SPARE_GATES);
        cluster.membership()
                .change(raise, TIMEOUT_NANOS, Callback.of(raised -> {}, failure -> attemptAfter(RETRY_NANOS)));
    }

    private boolean areAllKnownToSupportIt(ClusterState state) {
        return state.unremovedIds().stream().allMatch(member -> lastKnownLevel(member) >= ClusterLevel.SPARE_GATES);
    }

    private int lastKnownLevel(NodeId member) {
        return member.equals(context.id())
                ? context.options().get(NodeOptions.LEVEL)
                : cluster.connections().lastKnownLevel(member).orElse(ClusterLevel.FIRST);
    }
}
