package io.whorl.core.cluster;

import io.whorl.core.message.DataMessage.DataReport;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.runtime.NodeContext;
import io.whorl.core.runtime.Outbox;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Asks the reachable members whether their replicas are intact, before a damaged database is given up. The cluster state
 * shows only which replicas exist. The caller polls on the cluster lane, and each call requests reports for a later one.
 */
public final class ReplicaSurvey {
    private static final long INTERVAL_NANOS = 500_000_000L;

    /** Older reports are not used, and an older request counts as lost. */
    private static final long MAX_AGE_NANOS = 5_000_000_000L;

    private static final String NO_REPORTS = "the members have not reported the state of their replicas";

    private final NodeContext context;
    private final Outbox outbox;
    private final DataReportExchange reports;
    private long requestId;
    private long requestedAt;
    private String lastObstacle = NO_REPORTS;

    ReplicaSurvey(NodeContext context, Outbox outbox, DataReportExchange reports) {
        this.context = context;
        this.outbox = outbox;
        this.reports = reports;
    }

    /** Returns true if every other reachable member has just reported that it has no damaged replica. */
    public boolean arePeersIntact() {
        return poll().filter(responses -> responses.entrySet().stream()
                        .allMatch(report -> report.getKey().equals(context.id())
                                || report.getValue().damagedReplicas() == 0))
                .isPresent();
    }

    /** See {@link io.whorl.core.membership.MembershipContext#incompleteReplicas}. */
    Optional<String> incompleteReplicas() {
        Optional<String> obstacle = poll().map(this::describeIncomplete).orElse(Optional.of(lastObstacle));
        lastObstacle = obstacle.orElse(NO_REPORTS);
        return obstacle;
    }

    private Optional<String> describeIncomplete(Map<NodeId, DataReport> responses) {
        return find(responses, report -> report.damagedReplicas() > 0)
                .map(member -> "member " + member + " has quarantined replicas")
                .or(() -> find(responses, report -> report.laggingReplicas() > 0)
                        .map(member -> "member " + member + " and its peers have not caught up with each other"));
    }

    private Optional<String> find(Map<NodeId, DataReport> responses, Predicate<DataReport> condition) {
        return responses.keySet().stream()
                .filter(member -> condition.test(responses.get(member)))
                .findFirst()
                .map(context::describe);
    }

    /** Returns empty unless all reachable members have responded to a recent request. */
    private Optional<Map<NodeId, DataReport>> poll() {
        List<NodeId> members = context.state().stream()
                .flatMap(state -> state.members().stream())
                .filter(member -> member.status() != Member.MembershipStatus.REMOVED)
                .map(Member::id)
                .filter(outbox::isReachable)
                .toList();
        Map<NodeId, DataReport> responses = new TreeMap<>();
        members.forEach(
                member -> reports.response(member, requestId).ifPresent(report -> responses.put(member, report)));
        long now = context.ports().cluster().nanoTime();
        boolean isRecent = requestId != 0 && now - requestedAt < MAX_AGE_NANOS;
        boolean isComplete = !members.isEmpty() && responses.size() == members.size();
        if (!isRecent || (isComplete && now - requestedAt >= INTERVAL_NANOS)) {
            requestId = reports.nextRequestId();
            requestedAt = now;
            members.forEach(member -> reports.requestReport(member, requestId));
        }
        return isRecent && isComplete ? Optional.of(responses) : Optional.empty();
    }
}
