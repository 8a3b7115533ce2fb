package io.whorl.core.node;

import io.whorl.core.cluster.ChangeSubmitter;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.register.GetPurpose;
import io.whorl.core.register.RegisterOperation;
import io.whorl.core.request.KeyRequest.RegisterRequest;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.TransactionBucket;
import io.whorl.core.runtime.ConnectionTable;
import io.whorl.core.runtime.NodeContext;
import io.whorl.core.state.ClusterChange;
import io.whorl.core.state.ClusterState;
import io.whorl.core.transaction.StepReply;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises a cluster that uses transactions to the level of spare gates, in the background. Callable on any thread.
 *
 * <p>A member of an older release closes only the gate for a backup, and that backup may outlast the member's upgrade. The level
 * is therefore raised only if the gate is found open after all members have been found to support spare gates.
 */
final class SpareGateUpgrade {
    private static final Logger LOG = LoggerFactory.getLogger(SpareGateUpgrade.class);
    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    private final NodeContext context;
    private final ConnectionTable connections;
    private final ChangeSubmitter changes;
    private final AtomicBoolean isInFlight = new AtomicBoolean();

    SpareGateUpgrade(NodeContext context, ConnectionTable connections, ChangeSubmitter changes) {
        this.context = context;
        this.connections = connections;
        this.changes = changes;
    }

    /** Begins an attempt if one is needed and can succeed. After a failure, a later commit begins the next one. */
    void onCommit(ClusterState state, RequestRouter router) {
        if (state.level() >= ClusterLevel.SPARE_GATES
                || state.transactionBucket().isEmpty()
                || !state.members().stream().allMatch(this::permitsSpareGates)
                || !isInFlight.compareAndSet(false, true)) {
            return;
        }
        RegisterOperation get = new RegisterOperation(
                TransactionBucket.gateKey(), RegisterOperationType.GET, GetPurpose.PLAIN.code(), 1, null, false);
        router.submit(
                state.transactionBucket().orElseThrow(),
                new RegisterRequest(get),
                CoordinatorOptions.of(0, TIMEOUT_NANOS),
                StepReply.callback(this::onGateRead));
    }

    private boolean permitsSpareGates(Member member) {
        int level = member.id().equals(context.id())
                ? context.options().get(NodeOptions.LEVEL)
                : connections.level(member.id()).orElse(ClusterLevel.FIRST);
        return level >= ClusterLevel.SPARE_GATES || member.status() == Member.MembershipStatus.REMOVED;
    }

    private void onGateRead(StepReply gate) {
        if (gate.failure() != null || gate.result().value() != null) {
            isInFlight.set(false);
            return;
        }
        changes.change(new ClusterChange.RaiseLevel(ClusterLevel.SPARE_GATES), TIMEOUT_NANOS, new Callback<>() {
            @Override
            public void onSuccess(ClusterState raised) {
                isInFlight.set(false);
            }

            @Override
            public void onFailure(Failure failure) {
                LOG.debug("Node {} could not enable the spare gates: {}", context.id(), failure.detail());
                isInFlight.set(false);
            }
        });
    }
}
