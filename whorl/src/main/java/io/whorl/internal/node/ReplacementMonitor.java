package io.whorl.internal.node;

import io.whorl.core.membership.LastCopyCheck;
import io.whorl.core.node.NodeMonitor;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.StorageException;
import io.whorl.core.state.ClusterState;
import io.whorl.core.state.RebalanceProgress;
import io.whorl.internal.host.SelfReplacement;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a {@link SelfReplacement} that needs a running node. It stops a damaged node at a moment when the cluster
 * can replace it, and deletes the damaged database afterwards. Runs on the cluster lane.
 */
final class ReplacementMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacementMonitor.class);
    private static final long POLL_NANOS = 1_000_000_000L;

    /** Files are deleted one at a time, so that the lane stays responsive. */
    private static final long DELETE_PAUSE_NANOS = 5_000_000L;

    private final SelfReplacement replacement;
    private final NodeMonitor node;
    private final Lane lane;
    private final Consumer<StorageException> stop;
    private boolean hasDamagedFiles = true;

    ReplacementMonitor(SelfReplacement replacement, NodeMonitor node, Lane lane, Consumer<StorageException> stop) {
        this.replacement = replacement;
        this.node = node;
        this.lane = lane;
        this.stop = stop;
    }

    /** Called once the node is a member. */
    void start() {
        noteState();
        lane.schedule(POLL_NANOS, this::poll);
    }

    /** Records the changes of the cluster since the last poll. Callable on any thread. */
    void noteState() {
        node.state().ifPresent(state -> replacement.note(state, node.id()));
    }

    private void poll() {
        ClusterState state = node.state().orElseThrow();
        Optional<StorageException> damage =
                replacement.note(state, node.id()) ? replacement.damage() : Optional.empty();
        if (damage.isPresent()
                && LastCopyCheck.objectionToSelfReplacement(state, node.id(), node::isReachable)
                        .isEmpty()) {
            stop.accept(damage.get());
        } else {
            lane.schedule(hasDamagedFiles && deleteDamagedFile(state) ? DELETE_PAUSE_NANOS : POLL_NANOS, this::poll);
        }
    }

    private boolean deleteDamagedFile(ClusterState state) {
        try {
            hasDamagedFiles = replacement.hasDamagedFiles();
            if (hasDamagedFiles && mayDiscard(state)) {
                replacement.discardDamaged(state.id());
            }
            return replacement.deleteDiscardedFile();
        } catch (IOException e) {
            hasDamagedFiles = false;
            LOG.warn("A damaged database cannot be deleted, and stays until the next start: {}", e.toString());
            return false;
        }
    }

    /** The damaged database stays until the rebuild has ended, unless the rebuild needs its space. */
    private boolean mayDiscard(ClusterState state) {
        return node.dataLosses().isEmpty()
                && (RebalanceProgress.isStable(state)
                        || (node.isStorageFull() && RebuildMonitor.allMembersReachable(node, state)));
    }
}
