package io.whorl.core.repair;

import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaContext;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.store.index.SizeLedger;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs the periodic tasks of a replica in small steps: pruning its dot log, stripping records again, and settling
 * abandoned streams.
 */
final class MaintenanceScheduler {
    private static final long MIN_BOUNDED_LOG_LIMIT = 64;
    private static final int MAX_RESTRIPPED_PER_STEP = 64;
    private static final int MAX_SETTLED_PER_STEP = 256;

    private final ReplicaContext shard;
    private final RepairThrottle throttle;
    private final long dotLogLimit;
    /** The replicas whose next step is already scheduled. */
    private final Set<LocalReplica> settling = new LinkedHashSet<>();

    private final Set<LocalReplica> stripping = new LinkedHashSet<>();

    MaintenanceScheduler(ReplicaContext shard, RepairThrottle throttle, long dotLogLimit) {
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
        if (replica.repair().isUnsettled()) {
            if (settling.add(local)) {
                settle(local);
            }
            busy = true;
        }
        if (replica.maintenance().canRestrip()) {
            if (stripping.add(local)) {
                restrip(local);
            }
            busy = true;
        }
        return busy;
    }

    /** Prunes a replica's dot log according to its peers' reports, in one group commit with other replicas. */
    void prune(LocalReplica local, Collection<RepairExchange> exchanges) {
        Replica replica = local.replica();
        if (!local.isRepairable() || !replica.maintenance().isLogging()) {
            return;
        }
        List<DotSet> peerDurable = new ArrayList<>();
        for (RepairExchange exchange : exchanges) {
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
        SizeLedger ledger = replica.maintenance().ledger();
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

    /** Adds the dots of values from abandoned streams to the seen-set. */
    private void settle(LocalReplica local) {
        Replica replica = local.replica();
        settling.remove(local);
        if (!local.isRepairable() || !replica.repair().isUnsettled()) {
            return;
        }
        long startedAt = shard.now();
        boolean more = replica.repair().settle(MAX_SETTLED_PER_STEP);
        throttle.recordStep(startedAt);
        if (more) {
            settling.add(local);
            throttle.afterPause(() -> settle(local));
        }
    }

    private void restrip(LocalReplica local) {
        stripping.remove(local);
        if (!local.isRepairable()) {
            return;
        }
        long startedAt = shard.now();
        boolean more = local.replica().maintenance().restrip(MAX_RESTRIPPED_PER_STEP);
        throttle.recordStep(startedAt);
        if (more) {
            stripping.add(local);
            throttle.afterPause(() -> restrip(local));
        }
    }
}
