package io.whorl.internal.damage;

import io.whorl.core.node.Node;
import io.whorl.core.node.NodeMonitor;
import io.whorl.core.node.cluster.ReplicaSurvey;
import io.whorl.core.node.shard.LaneStatus;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.LastCopyCheck;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.LossConsent;
import io.whorl.core.spi.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a {@link SelfReplacement} that needs a running node. It begins the {@link DamagedNodeStop} when the cluster
 * can replace the node and has its writes, and the {@link DamagedFileCleanup} afterwards. Runs on the cluster lane.
 */
public final class ReplacementMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacementMonitor.class);
    private static final long POLL_NANOS = 1_000_000_000L;

    /** Under constant writes, the peers may never be known to have all of them. */
    private static final int MAX_HAND_OVER_POLLS = 600;

    /** Damaged nodes that have waited this long may need each other, so each repairs what it can. */
    private static final int MAX_POLLS_FOR_PEERS = 60;

    private final SelfReplacement replacement;
    private final NodeMonitor node;
    private final ReplicaSurvey survey;
    private final DamagedFileCleanup cleanup;
    private final LossConsent consent;
    private final Lane lane;
    private final Consumer<StorageException> stop;
    private int handOverPolls;
    private int pollsForPeers;
    private volatile boolean started;

    public ReplacementMonitor(
            SelfReplacement replacement, Node node, LossConsent consent, Lane lane, Consumer<StorageException> stop) {

        this.replacement = replacement;
        this.node = node.monitor();
        this.survey = node.dataReports().survey();
        this.cleanup = new DamagedFileCleanup(replacement, node, lane);
        this.consent = consent;
        this.lane = lane;
        this.stop = stop;
    }

    /** Called once the node is a member. */
    public void start() {
        started = true;
        cleanup.start();
        noteState();
        lane.schedule(POLL_NANOS, this::poll);
    }

    /** Called when an ephemeral node learns that it was removed. */
    public void onRemoved() {
        if (node.wasRedundant()) {
            replacement.markRedundant();
        }
    }

    /** Called when every replica of the cluster is complete, and no slot moves. */
    public void onRebuilt() {
        cleanup.discardRedundant();
    }

    /** Records the changes of the cluster since the last poll. Callable on any thread. */
    public void onStopping(boolean isClosedByApplication) {
        cleanup.stop();
        noteState();
        if (started && isClosedByApplication) {
            replacement.suspendHandOver();
        }
    }

    /** See {@link DamagedFileCleanup#purgeObstacle}. */
    public Optional<String> purgeObstacle() {
        return cleanup.purgeObstacle();
    }

    private void noteState() {
        node.state().ifPresent(state -> replacement.note(state, node.id()));
    }

    private void poll() {
        ClusterState state = node.state().orElseThrow();
        boolean hasNote = replacement.note(state, node.id());
        consent.setReplaceable(hasNote && pollsForPeers < MAX_POLLS_FOR_PEERS);
        Optional<StorageException> damage = hasNote ? replacement.damage() : Optional.empty();
        if (damage.isPresent() && isReplaceable()) {
            node.collectStatus(new LaneResults<>(node, lane, lanes -> stopIfHandedOver(lanes, damage.get())));
        } else {
            handOverPolls = 0;
            pollsForPeers = damage.isPresent() ? pollsForPeers : 0;
            survey.withdrawStop();
            lane.schedule(POLL_NANOS, this::poll);
        }
    }

    private boolean isReplaceable() {
        return LastCopyCheck.objectionToSelfReplacement(node.state().orElseThrow(), node.id(), node::isReachable)
                .isEmpty();
    }

    /** A quarantined peer may need this node's replica for its rebuild, however long that takes. */
    private void stopIfHandedOver(List<LaneStatus> lanes, StorageException damage) {
        boolean isAhead = hasHints() || lanes.stream().anyMatch(ReplacementMonitor::hasWritesToPassOn);
        boolean mayStop = survey.requestStop() && isReplaceable();
        if (!mayStop && ++pollsForPeers == MAX_POLLS_FOR_PEERS) {
            LOG.warn(
                    "The database of node {} cannot be repaired, but is not replaced while another damaged member needs its replicas or goes first. Check the status of the members",
                    node.id());
        }
        if (!mayStop || (isAhead && ++handOverPolls < MAX_HAND_OVER_POLLS)) {
            lane.schedule(POLL_NANOS, this::poll);
        } else {
            stop.accept(damage);
        }
    }

    private boolean hasHints() {
        return node.hintBudget().targets().stream().anyMatch(target -> target.count() > 0);
    }

    /** Every peer should have a write, because any one may have unnoticed damage. A quarantined replica sends nothing. */
    private static boolean hasWritesToPassOn(LaneStatus status) {
        return status.repair().stream()
                .anyMatch(peer -> peer.ahead() > 0 && !status.quarantined().containsKey(peer.replica()));
    }
}
