package io.whorl.core.repair;

import io.whorl.core.meter.Counter;
import io.whorl.core.meter.Meters;
import io.whorl.core.replica.Replica;
import io.whorl.core.store.commit.GroupCommit;
import io.whorl.core.store.seen.PruneResult;
import io.whorl.core.version.DotSet;
import java.util.List;

/**
 * Removes the dots that every peer has from a replica's dot log. This is a step of the lane's group commit, because a
 * round prunes hundreds of replicas, and one batch per replica would block the lane for longer than most requests take.
 */
final class DotLogPruneStep implements GroupCommit.Step {
    private final Replica replica;
    private final List<DotSet> peers;
    private final long limit;
    private final Meters meters;
    private PruneResult pruned;

    /**
     * @param peers for each peer, the dots that are known to be durable there
     * @param limit the maximum number of dots that the log may keep
     */
    DotLogPruneStep(Replica replica, List<DotSet> peers, long limit, Meters meters) {
        this.replica = replica;
        this.peers = peers;
        this.limit = limit;
        this.meters = meters;
    }

    @Override
    public void change() {
        pruned = replica.maintenance().prune(peers, limit);
    }

    @Override
    public void committed() {
        meters.add(Counter.DOTS_PRUNED, pruned.dots().size());
        meters.add(Counter.DOT_LOG_OVERFLOWS, pruned.overflow());
    }

    /** Does nothing, because the next round prunes the replica. */
    @Override
    public void rejected(RuntimeException cause) {}
}
