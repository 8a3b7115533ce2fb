package io.whorl.core.repair;

import io.whorl.core.repair.pacing.RepairThrottle;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaContext;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.store.index.SizeLedger;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Runs the periodic tasks of a replica in small steps: pruning its dot log, stripping records again, and cleaning up after
 * streams.
 *
 * <p>Everything but pruning waits while the replica is catching up. Its seen-set then grows with every response, so the
 * same records would be written again and again.
 */
final class MaintenanceScheduler {
    private static final long MIN_BOUNDED_LOG_LIMIT = 64;
    private static final int MAX_REWRITTEN_PER_STEP = 64;
    private static final int MAX_SETTLED_PER_STEP = 256;

    private final ReplicaContext shard;
    private final RepairThrottle throttle;
    private final long dotLogLimit;
    private final Predicate<ReplicaId> catchingUp;

    /** The replicas whose next step is already scheduled. */
    private final Set<LocalReplica> scheduled = new LinkedHashSet<>();

    MaintenanceScheduler(
            ReplicaContext shard, RepairThrottle throttle, Predicate<ReplicaId> catchingUp, long dotLogLimit) {
        this.catchingUp = catchingUp;
        this.shard = shard;
        this.throttle = throttle;
        this.dotLogLimit = dotLogLimit;
    }

    /**
     * Starts the due tasks of a replica, other than pruning. Returns true if the replica has work now or in a later
     * round.
     */
    boolean runRound(LocalReplica local) {
        Replica replica = local.replica();
        if (!local.isRepairable()) {
            return false;
        }
        // An owed dot is one that a peer may lack or has not reported as durable, so it needs further rounds.
        boolean busy = local.startRound() | !replica.owed().isEmpty();
        if (hasWork(replica)) {
            if (scheduled.add(local)) {
                step(local);
            }
            busy = true;
        }
        return busy;
    }

    /** Prunes a replica's dot log according to its peers' reports, in one group commit with other replicas. */
    void prune(LocalReplica local) {
        Replica replica = local.replica();
        if (!local.isRepairable() || !replica.maintenance().isLogging()) {
            return;
        }
        List<DotSet> peerDurable = new ArrayList<>();
        for (RepairExchange exchange : local.exchanges()) {
            if (exchange.isPeerReplicaNode()) {
                peerDurable.add(exchange.marks().peerDurable());
            }
        }
        shard.commits().execute(new DotLogPruneStep(replica, peerDurable, logLimit(replica), shard.meters()));
    }

    /**
     * A bounded bucket may be written many times over while a replica node is down, and its log would outgrow its
     * records. A stream is cheaper than such a log, so the log is cut to about the size of the replica.
     */
    private long logLimit(Replica replica) {
        SizeLedger ledger = replica.store().ledger();
        BucketDefinition bucket = ledger == null
                ? null
                : shard.state().bucket(replica.id().bucket()).orElse(null);
        if (bucket == null || bucket.options().keepChanges().isPresent()) {
            return dotLogLimit;
        }
        boolean allUp = shard.state().replicaNodes(bucket, replica.id().partition()).stream()
                .allMatch(node -> node.equals(shard.self()) || shard.isReachable(node));
        return allUp ? dotLogLimit : Math.min(dotLogLimit, Math.max(MIN_BOUNDED_LOG_LIMIT, ledger.keys()));
    }

    private static boolean hasWork(Replica replica) {
        return replica.repair().isUnsettled()
                || replica.repair().canDissolveRanges()
                || replica.store().canRestrip();
    }

    private void step(LocalReplica local) {
        Replica replica = local.replica();
        scheduled.remove(local);
        if (!local.isRepairable() || !hasWork(replica) || catchingUp.test(replica.id())) {
            return;
        }
        long startedAt = shard.now();
        if (replica.repair().isUnsettled()) {
            replica.repair().settle(MAX_SETTLED_PER_STEP);
        } else if (replica.repair().canDissolveRanges()) {
            replica.repair().dissolveRanges(MAX_REWRITTEN_PER_STEP);
        } else {
            replica.maintenance().restrip(MAX_REWRITTEN_PER_STEP);
        }
        throttle.recordStep(startedAt);
        if (hasWork(replica)) {
            scheduled.add(local);
            throttle.afterPause(() -> step(local));
        }
    }
}
