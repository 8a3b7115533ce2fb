package io.whorl.core.changes;

import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.message.FollowMessage.FollowQuery;
import io.whorl.core.message.FollowMessage.FollowQuery.FollowMode;
import io.whorl.core.message.FollowMessage.FollowResult;
import io.whorl.core.message.FollowMessage.FollowResult.FollowStatus;
import io.whorl.core.message.FollowMessage.FollowSource;
import io.whorl.core.message.RejectionReason;
import io.whorl.core.meter.Counter;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaRegistry;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.store.ReplicaHealth;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Serves the queries of followers from this lane's replicas, and parks a poll while its replica has nothing to report.
 * The service keeps no other state about a follower. Used on the lane only.
 *
 * <p>A replica with parked polls has a watcher, which runs after the replica has stored a batch. The watcher only
 * schedules a task, so a write neither waits for a follower nor does its work.
 */
final class FollowService {
    static final long PARK_NANOS = 10_000_000_000L;

    /** One timer ends all polls that have been parked for long enough. */
    static final long TICK_NANOS = 1_000_000_000L;

    /** Beyond this number the oldest poll is answered early. Its follower has usually been closed. */
    static final int MAX_PARKED = 16_384;

    private final ShardContext shard;
    private final ReplicaRegistry replicas;
    private final long incarnation;
    private final Runnable onQuarantine;

    /** The parked polls, oldest first. */
    private final Set<ReplicaQuery> parked = new LinkedHashSet<>();

    private final Map<ReplicaId, Set<ReplicaQuery>> parkedByReplica = new TreeMap<>();
    private final Set<ReplicaId> changed = new LinkedHashSet<>();
    private boolean ticking;

    /** A query to one replica. Compared by identity. */
    private static final class ReplicaQuery {
        final ReplicaId id;
        final long fingerprint;
        final long epoch;
        final FollowQuery query;
        final FollowResponder responder;
        final long receivedAt;

        ReplicaQuery(
                ReplicaId id,
                long fingerprint,
                long epoch,
                FollowQuery query,
                FollowResponder responder,
                long receivedAt) {
            this.id = id;
            this.fingerprint = fingerprint;
            this.epoch = epoch;
            this.query = query;
            this.responder = responder;
            this.receivedAt = receivedAt;
        }
    }

    FollowService(ShardContext shard, ReplicaRegistry replicas, long incarnation, Runnable onQuarantine) {
        this.shard = shard;
        this.replicas = replicas;
        this.incarnation = incarnation;
        this.onQuarantine = onQuarantine;
    }

    /** @param epoch the epoch in which the requester chose this node */
    void serve(ReplicaId id, long fingerprint, long epoch, FollowQuery query, FollowResponder responder) {
        serve(new ReplicaQuery(id, fingerprint, epoch, query, responder, shard.now()), true);
        if (parked.size() > MAX_PARKED) {
            serve(parked.iterator().next(), false);
        }
    }

    private void serve(ReplicaQuery pending, boolean mayPark) {
        FollowResponder outcome = new FollowResponder() {
            @Override
            public void onResult(FollowResult result) {
                if (mayPark && hasNothingToReport(pending.query, result)) {
                    park(pending);
                } else {
                    unpark(pending);
                    shard.meters().add(Counter.CHANGES_SENT, result.entries().size());
                    pending.responder.onResult(result);
                }
            }

            @Override
            public void onRejected(RejectionReason reason, String detail) {
                unpark(pending);
                pending.responder.onRejected(reason, detail);
            }
        };
        ReplicaId id = pending.id;
        Optional<BucketDefinition> bucket = shard.state().bucket(id.bucket());
        if (bucket.isEmpty()) {
            outcome.onRejected(RejectionReason.UNKNOWN_BUCKET, "no bucket has the number " + id.bucket());
        } else if (bucket.get().fingerprint() != pending.fingerprint) {
            outcome.onRejected(RejectionReason.BUCKET_MISMATCH, "the request assumes other options for the bucket");
        } else if (shard.isStale(pending.epoch, id.partition())) {
            outcome.onRejected(
                    RejectionReason.STALE_EPOCH, "the slots of partition " + id.partition() + " have changed");
        } else if (!replicas.contains(id)
                || !shard.slots(id, bucket.get()).slots().isReader(shard.self())) {
            outcome.onRejected(RejectionReason.NOT_A_HOLDER, "node " + shard.self() + " does not hold replica " + id);
        } else if (shard.hasStopped(id.partition())) {
            outcome.onRejected(RejectionReason.MOVING, "node " + shard.self() + " is about to give up replica " + id);
        } else {
            read(openReplica(id), pending.query, outcome);
        }
    }

    /** Returns null for an idle replica, which a follower must not wake. */
    private Replica openReplica(ReplicaId id) {
        return replicas.isIdle(id) ? null : replicas.get(id);
    }

    private void read(Replica replica, FollowQuery query, FollowResponder outcome) {
        if (replica != null && replica.health() != ReplicaHealth.HEALTHY) {
            boolean quarantined = replica.health().isQuarantined();
            outcome.onRejected(
                    quarantined ? RejectionReason.IN_DOUBT : RejectionReason.NOT_CAUGHT_UP, replica.unhealthyReason());
            return;
        }
        FollowSource source =
                new FollowSource(shard.self(), incarnation, replica == null ? FollowSource.IDLE : replica.generation());
        FollowResult result;
        try {
            result = new ChangeReader(replica, source, query, shard.clock().lower(), shard.bugs()).read();
        } catch (RuntimeException e) {
            StorageFailure failure = StorageFailure.of(e);
            outcome.onRejected(failure.rejectionReason(), failure.message());
            if (failure.isQuarantine()) {
                onQuarantine.run();
            }
            return;
        }
        outcome.onResult(result);
    }

    private static boolean hasNothingToReport(FollowQuery query, FollowResult result) {
        return query.mode() == FollowMode.POLL
                && result.status() == FollowStatus.SERVED
                && result.entries().isEmpty()
                && !result.more()
                && result.source().equals(query.source())
                && query.position().containsAll(result.seen());
    }

    private void park(ReplicaQuery poll) {
        ReplicaId id = poll.id;
        parked.add(poll);
        parkedByReplica.computeIfAbsent(id, replica -> new LinkedHashSet<>()).add(poll);
        watch(id, () -> onChanged(id));
        scheduleTick();
    }

    private void unpark(ReplicaQuery poll) {
        if (parked.remove(poll)) {
            Set<ReplicaQuery> polls = parkedByReplica.get(poll.id);
            polls.remove(poll);
            if (polls.isEmpty()) {
                parkedByReplica.remove(poll.id);
                watch(poll.id, null);
            }
        }
    }

    private void watch(ReplicaId id, Runnable watcher) {
        Replica replica = openReplica(id);
        if (replica != null) {
            replica.lockFreeReader().watch(watcher);
        }
    }

    /** Serves the replica's parked polls again, in a later task. */
    void onChanged(ReplicaId id) {
        if (parkedByReplica.containsKey(id) && changed.add(id) && changed.size() == 1) {
            shard.execute(this::serveChanged);
        }
    }

    /** Serves all parked polls again, because their replicas may have been moved, dropped or quarantined. */
    void recheckAll() {
        parkedByReplica.keySet().forEach(this::onChanged);
    }

    private void serveChanged() {
        List<ReplicaId> due = List.copyOf(changed);
        changed.clear();
        for (ReplicaId id : due) {
            for (ReplicaQuery poll : List.copyOf(parkedByReplica.getOrDefault(id, Collections.emptySet()))) {
                if (parked.contains(poll)) {
                    serve(poll, true);
                }
            }
        }
    }

    private void scheduleTick() {
        if (!ticking && !parked.isEmpty()) {
            ticking = true;
            shard.schedule(TICK_NANOS, () -> {
                ticking = false;
                endOverduePolls();
                scheduleTick();
            });
        }
    }

    private void endOverduePolls() {
        long now = shard.now();
        while (!parked.isEmpty() && now - parked.iterator().next().receivedAt >= PARK_NANOS) {
            serve(parked.iterator().next(), false);
        }
    }
}
