package io.whorl.core.coordinate.write;

import io.whorl.api.Outcome;
import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.coordinate.PeerHealth.Stake;
import io.whorl.core.coordinate.RequestFailures;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.read.QuorumGet;
import io.whorl.core.message.Callback;
import io.whorl.core.message.CrossZoneMessage.ZoneRead;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Failure.FailureType;
import io.whorl.core.message.Failure.GeneralFailure;
import io.whorl.core.message.Mutation;
import io.whorl.core.replica.QuorumRecord;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.version.Record;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The quorum read that precedes an add to a counter and a touch.
 *
 * <p>Both copy something that the coordinator holds, a subtotal or a value, into a new write. The coordinator's replica
 * may have missed a delete or later writes, and once the copy is stored no replica can tell it from new data. So the
 * coordinator first reads the key from enough replicas to overlap with every acknowledged delete.
 *
 * <p>Without that quorum a touch fails. An add proceeds, in a form that does not rely on the coordinator's record (see
 * {@link io.whorl.core.replica.CounterAdd#unconfirmed}).
 *
 * <p>A coordinator that has just taken over the updates of a replica may lack the last ones of its predecessor. Until it has
 * caught up, it reads before every update too, and asks all replicas that are in service.
 *
 * <p>A node that forwards such a write to another zone first {@linkplain #readOwnZone reads its own zone}, and those
 * responses count toward the coordinator's read.
 */
public final class PriorRead implements Callback<Record> {
    /** An add or update can proceed without the read, so it spends at most a quarter of its timeout on it. */
    private static final int TIME_DIVISOR = 4;

    private static final int TOUCH_TIME_DIVISOR = 2;

    /** The read of this node's own zone only saves time, so it gets little. */
    private static final int OWN_ZONE_TIME_DIVISOR = 16;

    private final ShardContext shard;
    private final RequestParameters params;
    private final Mutation write;
    private final Callback<QuorumRecord> callback;
    private final long readAt;
    private final boolean isClockKnown;
    private final RetirementState retirementsAtStart;

    /** The quorum of the current attempt if that is a read to catch up; otherwise 0. */
    private int catchUpQuorum;

    private PriorRead(ShardContext shard, RequestParameters params, Mutation write, Callback<QuorumRecord> callback) {
        this.shard = shard;
        this.params = params;
        this.write = write;
        this.callback = callback;
        ZoneRead earlier = params.origin() == null ? null : params.origin().read();
        this.readAt = Math.min(shard.clock().lower(), earlier == null ? Long.MAX_VALUE : earlier.readAt());
        this.isClockKnown = shard.clock().isKnown();
        this.retirementsAtStart = shard.state().retirement();
    }

    /** Returns true if this node may coordinate the write only after such a read. */
    public static boolean isRequired(ShardContext shard, RequestParameters params, Mutation write) {
        return isRequired(write) || mustCatchUp(shard, params, write);
    }

    /** Returns true if every coordinator of the write needs the read. */
    static boolean isRequired(Mutation write) {
        return write.adds() || write.isTouch();
    }

    private static boolean mustCatchUp(ShardContext shard, RequestParameters params, Mutation write) {
        return write.needsFirstReplica()
                && (shard.roles().isBehind(params)
                        || (!isRequired(write) && shard.updateFences().mayHidePut(params, write)));
    }

    /**
     * Reads the key of a write that this node is about to coordinate as a replica.
     *
     * @param callback may be called before this method returns. If it fails, the write was not applied
     */
    public static void begin(
            ShardContext shard, RequestParameters params, Mutation write, Callback<QuorumRecord> callback) {
        new PriorRead(shard, params, write, callback).run();
    }

    /** Returns true if the coordinator of updates is in another zone, and that zone is too small for the write's read. */
    static boolean wouldCrossBack(ShardContext shard, RequestParameters params, Mutation write) {
        if (isRequired(write)) {
            return shard.peers().leaders(params.keySlots(shard).updateCoordinators()).stream()
                    .limit(1)
                    .anyMatch(node -> shard.isInOtherZone(node)
                            && shard.peers().supportsCrossZoneWrites(node)
                            && ZoneRelay.readersNear(shard, params, node) < quorum(shard, params, write));
        }
        return false;
    }

    /**
     * Reads a majority of the key's replicas in this node's zone, for a write that another zone is to coordinate.
     *
     * @param write fails if the write cannot succeed anywhere; {@code next} is not called then
     * @param next receives the responses, or null if there are too few
     */
    static void readOwnZone(ShardContext shard, RequestParameters params, Callback<?> write, Consumer<ZoneRead> next) {
        if (!shard.clock().isKnown()) {
            next.accept(null);
            return;
        }
        long deadline = shard.now() + params.remainingNanos(shard) / OWN_ZONE_TIME_DIVISOR;
        RequestParameters read = new RequestParameters(
                params.replicaId(), params.bucket(), params.key(), ReplicaSlots.LOCAL_QUORUM, true, false, 1, deadline);
        QuorumGet.readZone(shard, read, new Callback<>() {
            @Override
            public void onSuccess(ZoneRead responses) {
                next.accept(responses);
            }

            @Override
            public void onFailure(Failure failure) {
                if (QuorumGet.isFatal(failure)) {
                    write.onFailure(failure);
                } else {
                    next.accept(null);
                }
            }
        });
    }

    /** Returns the number of replicas that must respond to the read. */
    static int quorum(ShardContext shard, RequestParameters params, Mutation write) {
        if (params.isLocal()) {
            return params.readQuorum(shard);
        }
        return write.adds() ? quorumOfAdd(shard, params.slots(shard), write) : params.replicaQuorum(shard);
    }

    private void run() {
        int quorum = isRequired(write) ? quorum(shard, params, write) : 1;
        int serving = countServing(params.slots(shard));
        if (serving >= Math.max(2, quorum) && (!isRequired(write) || mustCatchUp(shard, params, write))) {
            catchUp(serving);
        } else if (quorum == 1) {
            onSuccess(Record.empty());
        } else if (write.adds() && (serving < quorum || mayMissDelete())) {
            proceed(unconfirmed());
        } else {
            QuorumGet.readRecord(shard, readOf(quorum).withOrigin(params.origin()), this);
        }
    }

    /**
     * A delete does not reach a node that is closing, or that is not connected to the delete's coordinator yet. A plain add,
     * which needs no role, must not continue its subtotal there.
     */
    private boolean mayMissDelete() {
        return write.adds()
                && !write.isOrderedAdd()
                && (shard.roles().isResigning()
                        || params.slots(shard).readers().stream().anyMatch(shard.peers()::isArriving));
    }

    /** What the origin has read does not count, because that may have been before the handover. */
    private void catchUp(int quorum) {
        catchUpQuorum = quorum;
        QuorumGet.readRecord(shard, readOf(quorum), this);
    }

    private RequestParameters readOf(int quorum) {
        long now = shard.now();
        long timeoutNanos = (params.deadlineNanos() - now) / (write.isTouch() ? TOUCH_TIME_DIVISOR : TIME_DIVISOR);
        return new RequestParameters(
                params.replicaId(),
                params.bucket(),
                params.key(),
                params.isLocal() ? params.quorum() : quorum,
                true,
                false,
                1,
                now + timeoutNanos);
    }

    /**
     * Returns the read quorum of an add. A majority overlaps with the half of the replicas that a delete needs. If the
     * bucket's W is less than a majority, deletes guarantee no overlap, and the add reads from only W replicas. An add
     * that has to evaluate an expiry or return the total must also overlap with every earlier add.
     */
    private static int quorumOfAdd(ShardContext shard, ReplicaSlots slots, Mutation write) {
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.ADD_WITHOUT_READ)) {
            return 1;
        }
        int overlapWithDeletes = Math.min(slots.writeQuorum(), slots.readSlotCount() / 2 + 1);
        int overlapWithAdds =
                write.expiry() == 0 && !write.isOrderedAdd() ? 1 : slots.readSlotCount() - slots.writeQuorum() + 1;
        return Math.max(overlapWithDeletes, overlapWithAdds);
    }

    private int countServing(ReplicaSlots slots) {
        int count = 0;
        for (NodeId node : slots.readers()) {
            if (node.equals(shard.self())
                    || (shard.isReachable(node) && !shard.peers().mayPassOver(node, Stake.ORDER))) {
                count++;
            }
        }
        return count;
    }

    @Override
    public void onSuccess(Record merged) {
        boolean isRetiring = retirementsAtStart.freeze().isPresent()
                || !retirementsAtStart.equals(shard.state().retirement());
        proceed(new QuorumRecord(merged, readAt, isClockKnown, !isRetiring));
    }

    private QuorumRecord unconfirmed() {
        return new QuorumRecord(null, readAt, isClockKnown);
    }

    /** The callback stores the write at once, so an add waits here for its claim, and for the end of a concurrent delete. */
    private void proceed(QuorumRecord read) {
        Record found = read.isConfirmed() ? read.record() : Record.empty();
        BooleanSupplier isClaiming = write.adds() && read.isConfirmed()
                ? shard.subtotalClaims().claimIfNeeded(params, found, new FoldedSubtotalRemover(shard, params))
                : () -> false;
        BooleanSupplier mustWait = () -> isClaiming.getAsBoolean()
                || (write.adds() && shard.updateFences().blocksAdd(params, write, found));
        RetirementState retirements = shard.state().retirement();
        WritePause.begin(shard, params, mustWait, Outcome.NOT_APPLIED, callback, () -> {
            if (retirements.equals(shard.state().retirement())) {
                callback.onSuccess(shard.roles().isResigning() && mayMissDelete() ? unconfirmed() : read);
            } else {
                begin(shard, params, write, callback);
            }
        });
    }

    @Override
    public void onFailure(Failure failure) {
        if (QuorumGet.isFatal(failure)) {
            callback.onFailure(failure);
        } else if (catchUpQuorum
                > Math.max(quorum(shard, params, write), params.slots(shard).readSlotCount() / 2 + 1)) {
            catchUp(catchUpQuorum - 1);
        } else if (catchUpQuorum > 0
                && failure.kind() == FailureType.TIMED_OUT
                && countServing(params.slots(shard)) >= catchUpQuorum) {
            callback.onFailure(RequestFailures.rejected(
                    catchUpQuorum, "the write", 1, "its coordinator could not read the key in time"));
        } else if (!write.isTouch()) {
            proceed(unconfirmed());
        } else if (failure instanceof GeneralFailure general) {
            callback.onFailure(new GeneralFailure(
                    FailureType.QUORUM_UNAVAILABLE,
                    Outcome.NOT_APPLIED,
                    general.responded(),
                    general.required(),
                    "the touch could not check that the value still exists: " + failure.detail()));
        } else {
            callback.onFailure(failure);
        }
    }
}
