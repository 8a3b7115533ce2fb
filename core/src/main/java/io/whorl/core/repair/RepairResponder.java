package io.whorl.core.repair;

import io.whorl.core.message.Delivery;
import io.whorl.core.message.PeerRequest;
import io.whorl.core.message.RejectionReason;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.meter.Counter;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaContext;
import io.whorl.core.store.records.RecordPage;
import io.whorl.core.store.records.RecordPage.StoredRecord;
import io.whorl.core.store.seen.MissingRecords;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;

/** Serves the repair requests of peers for this lane's replicas, and rejects those that exceed the rate limit. */
final class RepairResponder {
    private static final int MAX_RESPONSE_BYTES = 4 << 20;

    /** Keeps the step short if the records are small. */
    private static final int MAX_RECORDS_PER_PAGE = 2_048;

    private final ReplicaContext shard;
    private final RepairRateLimiter limiter;
    private final RepairThrottle throttle;

    RepairResponder(ReplicaContext shard, RepairRateLimiter limiter, RepairThrottle throttle) {
        this.shard = shard;
        this.limiter = limiter;
        this.throttle = throttle;
    }

    /** Serves a pull. */
    void serve(Delivery delivery, Replica replica, ReplicaMessage.Pull pull) {
        if (rejectIfOverLimit(delivery, pull)) {
            return;
        }
        long startedAt = shard.now();
        MissingRecords missing =
                replica.repair().missing(pull.seen(), Math.min(clamp(pull.maxBytes()), throttle.stepBytes()));
        limiter.spend(RecordSizes.of(missing.entries()));
        shard.respond(
                delivery,
                new ReplicaMessage.PullResponse(
                        pull.request(),
                        replica.id(),
                        replica.seen(),
                        replica.durable(),
                        missing.entries(),
                        missing.pruned(),
                        missing.more()));
        throttle.recordStep(startedAt);
    }

    /** Serves the next page of a stream. */
    void serve(Delivery delivery, Replica replica, ReplicaMessage.Stream stream) {
        if (rejectIfOverLimit(delivery, stream)) {
            return;
        }
        long startedAt = shard.now();
        int maxBytes = throttle.limitPage(clamp(stream.maxBytes()));
        RecordPage page = replica.repair().page(stream.after(), MAX_RECORDS_PER_PAGE, maxBytes);
        List<ReplicaMessage.KeyedRecord> entries =
                new ArrayList<>(page.entries().size());
        for (StoredRecord entry : page.entries()) {
            entries.add(new ReplicaMessage.KeyedRecord(entry.key(), entry.record(), DotSet.empty()));
        }
        limiter.spend(RecordSizes.of(entries));
        shard.respond(
                delivery,
                new ReplicaMessage.StreamResponse(
                        stream.request(),
                        replica.id(),
                        replica.seen(),
                        entries,
                        page.upTo(),
                        replica.seen().minus(replica.owed())));
        throttle.recordStep(startedAt);
    }

    /** Merges pushed records, whose own contexts this replica might never have pulled. */
    void serve(Delivery delivery, Replica replica, RepairMessage.Push push) {
        long startedAt = shard.now();
        List<IncomingRecord> records = new ArrayList<>(push.entries().size());
        for (ReplicaMessage.KeyedRecord entry : push.entries()) {
            records.add(new IncomingRecord(entry.key(), entry.record().fill(push.bases()), DotSet.empty()));
        }
        if (!records.isEmpty()) {
            replica.receive(records);
        }
        shard.meters().add(Counter.REPAIR_ENTRIES, records.size());
        shard.respond(delivery, new RepairMessage.PushResponse(push.request(), replica.id()));
        throttle.recordStep(startedAt);
    }

    private boolean rejectIfOverLimit(Delivery delivery, PeerRequest request) {
        if (limiter.hasCapacity(shard.now())) {
            return false;
        }
        shard.meters().add(Counter.REPAIR_REFUSED);
        shard.respond(delivery, request.reject(RejectionReason.OVERLOADED, "repair has reached its rate limit"));
        return true;
    }

    /**
     * Clamps the requested size, so that a response has at least one record and the requester cannot make it
     * arbitrarily large.
     */
    private static int clamp(int maxBytes) {
        return Math.max(1, Math.min(maxBytes, MAX_RESPONSE_BYTES));
    }
}
