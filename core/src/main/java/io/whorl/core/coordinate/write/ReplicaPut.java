package io.whorl.core.coordinate.write;

import io.whorl.api.Outcome;
import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.coordinate.ForwardOrigin;
import io.whorl.core.coordinate.RequestFailures;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.UpdateFences;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.coordinate.write.WritePayload.CrossZonePayload;
import io.whorl.core.coordinate.write.WritePayload.RecordPayload;
import io.whorl.core.coordinate.write.WritePlan.WriteMode;
import io.whorl.core.message.AcknowledgementContent;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.Mutation.AddMutation;
import io.whorl.core.message.Mutation.TouchMutation;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.replica.LocalWriteResult;
import io.whorl.core.replica.QuorumRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.spi.QuarantinedException;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Coordinates a put, delete, touch or add on a replica node. The steps, in the order of this file:
 *
 * <ol>
 *   <li>{@link #begin} rejects a write that cannot reach its quorum, before anything is stored, and assigns the
 *       timestamp.
 *   <li>{@link #change} has the replica create the dot and the record, as part of the shard's group commit.
 *   <li>{@link #committed} hands the stored record to {@link Replication}, which sends it to the other slots and
 *       notifies the caller.
 *   <li>{@link #followUp()} starts a {@link Removal} before the caller is notified, if the replicas' reports require
 *       one; see the package documentation.
 * </ol>
 *
 * <p>An add to a counter, a touch and some updates are preceded by a {@link PriorRead}.
 */
public final class ReplicaPut extends WriteStep {
    private static final String VALUE_MISSING = "the value has not reached the replicas yet";

    private final Mutation write;
    private final QuorumRecord read;
    private final long minTimestamp;
    private final RetirementState retirementsAtStart;

    /**
     * The key's current record, if it has changed since the caller of an update or a touch read it. Nothing is written
     * then.
     */
    private Optional<Record> conflict = Optional.empty();

    /** Why the write must be retried, as for {@link UpdateFences}; null if it need not. Nothing is written then. */
    private String fence;

    private Optional<LocalWriteResult> written = Optional.empty();
    private long timestamp;

    /** The counter's value after an add that returns it. */
    private long total;

    /** Null until a replica reports a record, which does not happen for most writes. */
    private ReplicaReports reports;

    /**
     * The plan by which the origin of a write without a context may complete it; see {@link CrossZonePut}. Null if there is
     * no such origin, or once a report shows that it cannot.
     */
    private WritePlan planOfOrigin;

    private ReplicaPut(
            ShardContext shard,
            Replica replica,
            RequestParameters params,
            Replication replication,
            Mutation write,
            QuorumRecord read,
            long minTimestamp) {
        super(shard, replica, params, replication);
        this.write = write;
        this.read = read;
        this.minTimestamp = minTimestamp;
        this.retirementsAtStart = shard.state().retirement();
    }

    /**
     * Coordinates a write on this node's replica, which must be complete.
     *
     * @param read the result of the {@link PriorRead}; null for a write that needs none
     * @param floor the write's timestamp will be greater than this
     * @throws QuarantinedException if the replica cannot be read; nothing was done then, and the callback is not called
     */
    public static void begin(
            ShardContext shard,
            Replica replica,
            RequestParameters params,
            Mutation write,
            QuorumRecord read,
            long floor,
            Callback<WriteResult> callback) {
        Optional<Failure> throttled = shard.siblingThrottle().check(params, write, shard.now());
        if (throttled.isPresent()) {
            callback.onFailure(throttled.get());
            return;
        }
        Callback<WriteResult> outcome = write.isDelete() && write.replacesAll()
                ? shard.updateFences().untilDeleted(replica, List.of(params.key()), callback)
                : callback;
        Replication replication = new Replication(shard, params, modeOf(write), outcome);
        Optional<Failure> unavailable = replication.plan().checkAvailability();
        if (unavailable.isPresent()) {
            outcome.onFailure(unavailable.get());
            return;
        }
        new ReplicaPut(shard, replica, params, replication, write, read, shard.nextTimestamp(floor)).start();
    }

    private static WriteMode modeOf(Mutation write) {
        return write.needsReplicaQuorum() ? WriteMode.REPLICA_QUORUM : WriteMode.REPLICAS;
    }

    @Override
    public void change() {
        discardOutcome();
        if (write instanceof AddMutation add) {
            add(add);
            return;
        }
        if (write.read() != null && shard.updateFences().isRelaying(replica, params.key())) {
            fence = UpdateFences.RELAY_REJECTION;
            return;
        }
        if (write instanceof TouchMutation touch) {
            written = replica.touch(params.key(), touch, read);
            conflict = written.isPresent() ? Optional.empty() : Optional.of(replica.joined(params.key(), read));
        } else if (write.read() == null) {
            written = replica.writeWithin(params.key(), write, minTimestamp, shard.maxRecordBytes());
        } else {
            update();
        }
        // A reservation that began only at the commit would let a rival in the same batch change the key.
        if (conflict.isPresent()) {
            shard.updateReservations().onConflict(params, write);
        } else if (written.isPresent()) {
            shard.updateReservations().onWritten(params, write);
        }
    }

    /** A full disk rolls the step back and repeats it, and the repetition may find that it must not write. */
    private void discardOutcome() {
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.ROLLED_BACK_WRITE_REPLICATED)) {
            return;
        }
        written = Optional.empty();
        conflict = Optional.empty();
        fence = null;
    }

    private void add(AddMutation add) {
        Record before = withRead(replica.current(params.key()));
        DotSet granted = shard.subtotalClaims().take(params);
        LocalWriteResult stored =
                replica.add(params.key(), add.isOrderedAdd() ? order(add) : add, minTimestamp, read, granted);
        written = Optional.of(stored);
        shard.updateFences().onAdded(params, before, stored, valueOf(stored));
    }

    private Record withRead(Record local) {
        return read != null && read.isConfirmed() ? local.join(read.record()) : local;
    }

    /** Determines the total of an ordered add, and returns the add with its final expiry. */
    private AddMutation order(AddMutation add) {
        boolean mayStoreRead = read.isStorable()
                && mayStore(read.record())
                && shard.subtotalGrants().mayStoreRead(replica, params.key(), read.record());
        OrderedAdd ordered = OrderedAdd.plan(replica, params.key(), add, read, mayStoreRead, shard.bugs());
        total = ordered.total();
        return ordered.write();
    }

    private void update() {
        Record before = withRead(replica.current(params.key()));
        boolean isUnchanged = before.isUnchangedSince(write.read(), write.context());
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.UPDATE_UNCHECKED)) {
            isUnchanged = true;
        }
        if (!isUnchanged) {
            conflict = Optional.of(before);
            return;
        }
        // The node that has checked a client's context may not have known the values that the client has read.
        DotSet unconfirmed = write.read().minus(write.context());
        if (!before.history().containsAll(unconfirmed)) {
            fence = VALUE_MISSING;
            return;
        }
        Mutation update = unconfirmed.isEmpty()
                ? write
                : write.withContext(write.context().join(unconfirmed), false);
        UpdateFences fences = shard.updateFences();
        boolean isFenced = fences.blocks(params, before, write);
        if (bugs.has(PlantedBug.UPDATE_NOT_FENCED)) {
            isFenced = false;
        }
        if (isFenced) {
            fence = UpdateFences.REJECTION;
        } else {
            written = replica.writeWithin(params.key(), update, minTimestamp, shard.maxRecordBytes());
            if (written.isPresent() && !write.isDelete()) {
                fences.onUpdated(params, before, write, valueOf(written.get()));
            }
        }
    }

    @Override
    public void committed() {
        if (conflict.isPresent()) {
            onConflict(conflict.get());
        } else if (written.isPresent()) {
            onWritten(written.get());
        } else if (fence != null) {
            // The caller retries after a pause.
            String subject = write.isTouch() ? "the touch" : "the update";
            replication.reject(RequestFailures.rejected(params.writeQuorum(shard), subject, 1, fence));
        } else {
            replication.reject(
                    RequestFailures.tooLarge(replica.bytesAfter(params.key(), write), shard.maxRecordBytes()));
        }
    }

    private void onConflict(Record current) {
        if (write instanceof TouchMutation touch && !current.history().contains(touch.touched())) {
            // The caller has read the value from a fallback node, and retries after a pause.
            replication.reject(RequestFailures.rejected(params.writeQuorum(shard), "the touch", 1, VALUE_MISSING));
        } else {
            replication.completeUnwritten(current);
        }
    }

    private void onWritten(LocalWriteResult stored) {
        // The replica may have raised the timestamp above that of a value that the write replaces.
        timestamp = write.isDelete() ? minTimestamp : valueOf(stored).timestamp();
        if (!write.adds()) {
            shard.siblingThrottle().onWritten(params, stored.excerpt().record(), shard.now());
        }
        AcknowledgementContent report =
                write.isTouch() ? AcknowledgementContent.PREVIOUS_RECORD : AcknowledgementContent.NONE;
        RecordPayload payload = RecordPayload.of(stored, write.replacesAll(), report);
        WriteResult result = new WriteResult(stored.history(), timestamp, total);
        if (params.origin() == null) {
            replicate(payload, result);
        } else {
            replicateForOrigin(payload, result, params.origin());
        }
    }

    /** Has every copy, including this node's, acknowledged to the origin too; see {@link CrossZonePut}. */
    private void replicateForOrigin(RecordPayload payload, WriteResult result, ForwardOrigin origin) {
        ReplicaMessage.ForwardDone done =
                new ReplicaMessage.ForwardDone(origin.request(), replica.id(), result.history(), timestamp, total);
        planOfOrigin = write.replacesAll() ? replication.plan() : null;
        // Only a touch could take a second step that undoes what the origin has completed.
        long countsUntilNanos = write.isTouch() ? origin.countsUntilNanos() : shard.now();
        DeferredReports deferred = new DeferredReports(shard, replication.plan(), countsUntilNanos);
        replicate(new CrossZonePayload(shard, payload, done, deferred), result);
        Runnable acknowledge = () -> DirectAcknowledgements.send(shard, origin.node(), origin.incarnation(), done);
        if (needsSync()) {
            shard.syncs().afterSync(acknowledge);
        } else {
            acknowledge.run();
        }
    }

    /** Returns the new value of a write that is not a delete. */
    private static Sibling valueOf(LocalWriteResult stored) {
        List<Sibling> siblings = stored.excerpt().record().siblings();
        for (int i = 0; i < siblings.size(); i++) {
            Sibling sibling = siblings.get(i);
            if (sibling.dot().equals(stored.dot())) {
                return sibling;
            }
        }
        throw new IllegalStateException("the stored record lacks the value " + stored.dot());
    }

    @Override
    public boolean deletesAll() {
        return write.isDelete() && write.replacesAll();
    }

    @Override
    public boolean supersedesUpdates() {
        return write.replacesAll();
    }

    @Override
    public boolean sparesReportedValue() {
        return reports != null
                && !reports.dots(reports.newerThan(written.orElseThrow().dot(), timestamp))
                        .isEmpty();
    }

    @Override
    public void onAcknowledgement(ReplicaMessage acknowledgement) {
        if (acknowledgement instanceof ReplicaMessage.Acknowledge report && report.record() != null) {
            onReport().add(report);
        } else if (acknowledgement instanceof ReplicaMessage.AcknowledgeAll report) {
            onReport().add(report);
        }
    }

    private ReplicaReports onReport() {
        planOfOrigin = planOfOrigin == replication.plan() ? null : planOfOrigin;
        reports = reports == null ? new ReplicaReports() : reports;
        return reports;
    }

    @Override
    public Optional<FollowUp> followUp() {
        if (reports == null) {
            return Optional.empty();
        }
        if (!write.replacesAll() && !write.isTouch()) {
            return write.read() == null ? Optional.empty() : Optional.of(this::awaitConcurrentPuts);
        }
        Optional<RemovalTarget> target =
                write instanceof TouchMutation touch ? copyToWithdraw(touch) : valuesToReplace();
        if (target.isPresent() && planOfOrigin != null) {
            // The caller may have continued long ago, and the reported values may be its next writes.
            return Optional.of(callback -> callback.onFailure(RequestFailures.unfinished(
                    params.writeQuorum(shard), subject(), "the replicas of the partition changed meanwhile")));
        }
        LocalWriteResult stored = written.orElseThrow();
        WriteResult result = new WriteResult(stored.history(), timestamp);
        return target.flatMap(removed -> Removal.after(this, removed, stored.dot(), result));
    }

    /**
     * Completes an update once the reported values have shown whether they remove its result. A put may have completed
     * without knowing of the update, and a read after both calls must not find the two values.
     */
    private void awaitConcurrentPuts(Callback<WriteResult> callback) {
        DotSet reported = reports.dots(value -> true);
        WriteResult result = new WriteResult(written.orElseThrow().history(), timestamp);
        WritePause.begin(
                shard,
                params,
                () -> shard.updateFences().isContested(params, reported),
                Outcome.UNKNOWN,
                callback,
                () -> callback.onSuccess(result));
    }

    /** Returns the reported values that a write without a context has to replace. */
    private Optional<RemovalTarget> valuesToReplace() {
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.HELD_ALONE_REPLACED)) {
            return Optional.empty();
        }
        long upTo = write.isDelete() ? Long.MAX_VALUE : timestamp;
        if (bugs.has(PlantedBug.NEWER_REMOVED)) {
            upTo = Long.MAX_VALUE;
        }
        return reports.replacedBy(written.orElseThrow().dot(), upTo);
    }

    /**
     * Returns the copy that this touch has made, if its value was deleted or overwritten concurrently. The touch still
     * succeeds: the result is the same as if it had come just before that other write.
     *
     * <p>If the key has other values, the removal has to carry them. Where that is impossible, the copy stays as their
     * sibling.
     */
    private Optional<RemovalTarget> copyToWithdraw(TouchMutation touch) {
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.TOUCH_NOT_WITHDRAWN)) {
            return Optional.empty();
        }
        Optional<Record> report = reports.showingRemoved(touch.touched(), timestamp);
        if (report.isEmpty()) {
            return Optional.empty();
        }
        Record successor = report.get().siblings().isEmpty() ? Record.empty() : report.get();
        if (!successor.isEmpty() && !mayStore(successor)) {
            return Optional.empty();
        }
        LocalWriteResult copy = written.orElseThrow();
        DotSet otherValues = touch.read().minus(DotSet.of(touch.touched()));
        return Optional.of(new RemovalTarget(copy.history(), Collections.singleton(timestamp), otherValues, successor));
    }

    /**
     * As in read repair, a record that another replica has reported must not be stored while actors are being retired.
     */
    private boolean mayStore(Record reported) {
        return reported.isComplete()
                && retirementsAtStart.freeze().isEmpty()
                && retirementsAtStart.equals(shard.state().retirement());
    }

    @Override
    long addedBytes() {
        return write.isDelete() || write.isTouch() ? -1 : write.value().length;
    }

    @Override
    String subject() {
        return "the write";
    }

    @Override
    boolean isFollowUp() {
        return false;
    }
}
