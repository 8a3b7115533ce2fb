package io.whorl.core.coordinate.write;

import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.quorum.QuorumVerdict;
import io.whorl.core.quorum.SlotTally;
import io.whorl.core.ring.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds back the acknowledgements of a touch that report a record, while the touch's origin may still count a quorum of
 * other replicas; see {@link CrossZonePut}. The coordinator would otherwise withdraw a touch that its caller is about to
 * see completed. If such a quorum exists, the coordinator counts it too, and ignores the reports as it does all late ones.
 */
final class DeferredReports {
    private final ShardContext shard;
    private final WritePlan plan;
    private final long endNanos;
    private final List<NodeId> reporters = new ArrayList<>(0);
    private final List<Runnable> deferred = new ArrayList<>(0);

    /** @param endNanos the time by which the origin has stopped counting */
    DeferredReports(ShardContext shard, WritePlan plan, long endNanos) {
        this.shard = shard;
        this.plan = plan;
        this.endNanos = endNanos;
    }

    /** Runs the task that counts a node's acknowledgement, as soon as the origin cannot succeed without the coordinator. */
    void add(NodeId reporter, Runnable count) {
        reporters.add(reporter);
        deferred.add(count);
        long remainingNanos = endNanos - shard.now();
        if (remainingNanos <= 0 || !areOthersEnough()) {
            release();
        } else if (deferred.size() == 1) {
            shard.schedule(remainingNanos, this::release);
        }
    }

    private boolean areOthersEnough() {
        SlotTally others = plan.newTally();
        for (NodeId writer : plan.slots().writers()) {
            if (!reporters.contains(writer)) {
                others.ask(writer, writer).acknowledge(writer);
            }
        }
        return plan.verdict(others) == QuorumVerdict.SATISFIED;
    }

    private void release() {
        List<Runnable> tasks = List.copyOf(deferred);
        deferred.clear();
        tasks.forEach(Runnable::run);
    }
}
