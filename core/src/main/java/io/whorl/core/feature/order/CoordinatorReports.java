package io.whorl.core.feature.order;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.coordinate.PeerHealth.Stake;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.write.ExpectedReports;
import io.whorl.core.coordinate.write.WriteStep;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.quorum.SlotTally;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import java.util.ArrayList;
import java.util.List;

/**
 * The reports that a write without a context expects from the nodes that may coordinate concurrent updates; see
 * {@link UpdateFences}. Every replica node of a counter is such a node, because each continues its own subtotal.
 */
final class CoordinatorReports implements ExpectedReports {
    private final CoordinatorRoles roles;
    private final WriteStep write;

    /** Null until the write has to wait for a report. */
    private ReportWait wait;

    /** The nodes to which a delete could not be sent; null if there are none. */
    private List<NodeId> unreached;

    /** Whether a report that arrives after the quorum is still acted on. */
    private boolean acceptsLateReports;

    CoordinatorReports(CoordinatorRoles roles, WriteStep write) {
        this.roles = roles;
        this.write = write;
    }

    @Override
    public boolean isExpectedFrom(NodeId node) {
        return (!write.replication.isCallerNotified() || mayActOnLateReport()) && mayCoordinateUpdates(node);
    }

    /** If write quorums do not overlap, no report is expected: a write then removes only what it happens to meet. */
    private boolean mayCoordinateUpdates(NodeId node) {
        ShardContext shard = write.shard;
        RequestParameters params = write.params;
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.DELETE_SKIPS_FIRST_REPLICA)) {
            return false;
        }
        ReplicaSlots slots = params.slots(shard);
        return !node.equals(shard.self())
                && slots.isReader(node)
                && 2 * params.writeQuorum(shard) > slots.readSlotCount()
                && (params.bucket().options().counters()
                        || roles.mayBeWith(node, params, write.replication.writeStartedAt()))
                && !shard.peers().mayPassOver(node, Stake.ORDER);
    }

    private boolean isMissing(NodeId node) {
        return write.replication.tally().isOutstanding(node) && mayCoordinateUpdates(node);
    }

    // ---- before the caller is notified

    @Override
    public void onUnreached(NodeId node) {
        if (write.deletesAll()) {
            unreached = unreached == null ? new ArrayList<>(1) : unreached;
            unreached.add(node);
        }
    }

    /**
     * A delete always waits, because a result that it has missed looks like a new value. A put waits if it has met a
     * concurrent write, or could not act on a late report. It also waits briefly if its replica has updates, so that the
     * next read finds no result of the old value.
     */
    @Override
    public boolean tryReleaseCaller() {
        if ((write.deletesAll() || needsTimelyReport() || roles.isInUse(write.params)) && keepsWaiting()) {
            return false;
        }
        if (wait != null) {
            wait.cancel();
        }
        acceptsLateReports = write.supersedesUpdates() && isReadByLaterUpdates();
        return true;
    }

    private boolean needsTimelyReport() {
        return write.sparesReportedValue() || write.replication.tally().reliesOnFallbacks();
    }

    private boolean keepsWaiting() {
        sendToReturnedNodes();
        for (NodeId node : write.params.slots(write.shard).readers()) {
            if (isMissing(node) && keepsWaitingFor(node)) {
                if (wait.tryResend()) {
                    write.replication.resend(node);
                }
                return true;
            }
        }
        return false;
    }

    /** A node that has connected since the delete was sent may already be adding to the counter. */
    private void sendToReturnedNodes() {
        for (NodeId node : unreached == null ? List.<NodeId>of() : List.copyOf(unreached)) {
            if (isExpectedFrom(node) && !write.replication.tally().hasAcknowledged(node)) {
                unreached.remove(node);
                write.replication.askAgain(node);
            }
        }
    }

    private boolean keepsWaitingFor(NodeId node) {
        if (wait == null) {
            wait = new ReportWait(write.shard, write.replication.startedAt(), this::recheck);
        }
        if (write.deletesAll()) {
            return wait.continuesForDelete(node, write.params.deadlineNanos());
        }
        long overdueNanos = write.replication.overdueNanos(List.of(node));
        return needsTimelyReport()
                ? wait.continuesForPut(node, overdueNanos)
                : wait.continuesBriefly(node, overdueNanos);
    }

    private void recheck() {
        if (!write.replication.isFinished()) {
            write.replication.decide();
        }
    }

    @Override
    public boolean hasWaited() {
        return wait != null;
    }

    // ---- afterwards

    /**
     * Returns true if every update that begins after the put has completed will read the put. An update that has not read it
     * is then concurrent, so the put may act on a report even after it has completed.
     */
    private boolean isReadByLaterUpdates() {
        SlotTally tally = write.replication.tally();
        ReplicaSlots slots = write.replication.plan().slots();
        return !tally.reliesOnFallbacks() && tally.required() + slots.readQuorum() > slots.readSlotCount();
    }

    /** A much later report may come from across a network partition, where updates have read only fallback nodes. */
    private boolean mayActOnLateReport() {
        return acceptsLateReports
                && (write.shard.now() - write.replication.startedAt() < ReportWait.MAX_REPORT_NANOS
                        || write.params.keySlots(write.shard).fallbacks().isEmpty());
    }

    @Override
    public void onLateAcknowledgement(NodeId from, ReplicaMessage acknowledgement) {
        if (acknowledgement instanceof ReplicaMessage.AcknowledgeAll report
                && mayActOnLateReport()
                && write.replication.plan().slots().isReader(from)
                && write.replication.tally().isOutstanding(from)) {
            write.onLateReport(report);
        }
    }

    @Override
    public boolean awaitsLateReport(boolean isBusy) {
        return (!isBusy || roles.isInUse(write.params))
                && mayActOnLateReport()
                && write.params.slots(write.shard).readers().stream().anyMatch(this::isMissing);
    }
}
