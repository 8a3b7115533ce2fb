package io.whorl.core.repair;

import io.whorl.core.meter.Counter;
import io.whorl.core.meter.Gauge;
import io.whorl.core.meter.Gauges;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaContext;
import io.whorl.core.replica.ReplicaRegistry;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.StorageFailure;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps the indexes of one lane's replicas in line with the cluster state. It tells the replicas which indexes exist,
 * builds the new ones in throttled steps, and erases the dropped ones.
 *
 * <p>The replicas are built one after another, in the order of their partitions. All nodes therefore finish the same
 * partitions at about the same time, and the share of partitions that can be queried shows the progress.
 */
public final class IndexBuilder implements ReplicaRegistry.ReplicaObserver {
    private static final int MAX_RECORDS_PER_STEP = 1_024;

    private final ReplicaContext shard;
    private final ReplicaRegistry replicas;
    private final Gauges gauges;
    private final RepairThrottle throttle;
    private final Runnable onQuarantine;
    private final Runnable countValueWithoutTerm;
    private final TreeMap<ReplicaId, Replica> unbuilt = new TreeMap<>();
    private boolean scheduled;

    /** @param onQuarantine called when a replica cannot be read */
    public IndexBuilder(
            ReplicaContext shard, ReplicaRegistry replicas, int maxStepBytes, Gauges gauges, Runnable onQuarantine) {
        this.shard = shard;
        this.replicas = replicas;
        this.gauges = gauges;
        this.throttle =
                new RepairThrottle(shard.lane(), () -> shard.commits().served(), shard::requestsInFlight, maxStepBytes);
        this.onQuarantine = onQuarantine;
        this.countValueWithoutTerm = () -> shard.meters().add(Counter.VALUES_WITHOUT_TERM);
    }

    @Override
    public void onOpened(Replica replica) {
        replica.maintenance().onValueWithoutTerm(countValueWithoutTerm);
        define(replica);
    }

    @Override
    public void onClosed(ReplicaId id) {
        unbuilt.remove(id);
    }

    /** A replica that turns out to be unreadable reports that through its health. */
    private void define(Replica replica) {
        shard.state()
                .bucket(replica.id().bucket())
                .ifPresent(bucket -> StorageFailure.runUnlessQuarantined(
                        () -> replica.maintenance().defineIndexes(bucket.indexes())));
    }

    /** Applies the cluster state that the shard and its replicas have adopted. */
    public void onStateAdopted() {
        if (shard.state().level() >= ClusterLevel.INDEXES) {
            replicas.openReplicas().forEach(this::define);
            runRound();
        }
    }

    /**
     * Looks for work, which a restart, a salvage or a full disk may have left. Returns true if an index is being built.
     */
    public boolean runRound() {
        if (shard.state().level() < ClusterLevel.INDEXES) {
            return false;
        }
        long builds = 0;
        for (Replica replica : replicas.openReplicas()) {
            if (replica.isReadable()) {
                StorageFailure.run(replica.maintenance()::removeDroppedIndexes, failure -> {});
            }
            if (needsBuild(replica)) {
                unbuilt.put(replica.id(), replica);
                builds += replica.maintenance().unbuiltIndexes();
            }
        }
        gauges.set(Gauge.INDEX_BUILDS, builds);
        scheduleStep();
        return builds > 0;
    }

    private static boolean needsBuild(Replica replica) {
        return replica.isReadable() && replica.maintenance().unbuiltIndexes() > 0;
    }

    private void scheduleStep() {
        if (!scheduled && !unbuilt.isEmpty()) {
            scheduled = true;
            throttle.afterPause(this::step);
        }
    }

    /** If the disk is full, the next round tries again. */
    private void step() {
        scheduled = false;
        Map.Entry<ReplicaId, Replica> first = unbuilt.firstEntry();
        if (first == null || !shard.hasSpace()) {
            return;
        }
        Replica replica = first.getValue();
        long startedAt = shard.now();
        boolean stored = !needsBuild(replica)
                || StorageFailure.run(
                        () -> replica.maintenance().buildIndex(MAX_RECORDS_PER_STEP, throttle.stepBytes()),
                        this::onFailure);
        throttle.recordStep(startedAt);
        if (!needsBuild(replica)) {
            unbuilt.remove(replica.id());
        }
        if (stored || !replica.isReadable()) {
            scheduleStep();
        }
    }

    private void onFailure(StorageFailure failure) {
        if (failure.isQuarantine()) {
            onQuarantine.run();
        }
    }
}
