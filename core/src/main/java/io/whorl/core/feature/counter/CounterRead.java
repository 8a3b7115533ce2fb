package io.whorl.core.feature.counter;

import io.whorl.api.Outcome;
import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.feature.order.PriorRead;
import io.whorl.core.feature.order.UpdateOrder;
import io.whorl.core.feature.order.WritePause;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.replica.QuorumRecord;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.version.Record;
import java.util.function.BooleanSupplier;

/**
 * The read that precedes an add. Without its quorum the add proceeds, in a form that does not rely on the coordinator's
 * record; see {@code CounterAdd.unconfirmed}.
 */
public final class CounterRead extends PriorRead {
    private final SubtotalClaims claims;

    public CounterRead(UpdateOrder order, SubtotalClaims claims, RequestParameters params, Mutation add) {
        super(order, params, add);
        this.claims = claims;
    }

    /**
     * Returns the read quorum of an add. A majority overlaps with the half of the replicas that a delete needs. If the
     * bucket's W is less than a majority, deletes guarantee no overlap, and the add reads from only W replicas. An add
     * that has to evaluate an expiry or return the total must also overlap with every earlier add.
     */
    @Override
    public int quorum() {
        if (params.isLocal()) {
            return super.quorum();
        }
        ReplicaSlots slots = params.slots(shard);
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.ADD_WITHOUT_READ)) {
            return 1;
        }
        int overlapWithDeletes = Math.min(slots.writeQuorum(), slots.readSlotCount() / 2 + 1);
        int overlapWithAdds =
                write.expiry() == 0 && !write.isOrderedAdd() ? 1 : slots.readSlotCount() - slots.writeQuorum() + 1;
        return Math.max(overlapWithDeletes, overlapWithAdds);
    }

    @Override
    protected boolean isFutile(int serving) {
        return serving < quorum() || mayMissDelete();
    }

    /**
     * A delete does not reach a node that is closing, or that is not connected to the delete's coordinator yet. A plain add,
     * which needs no role, must not continue its subtotal there.
     */
    private boolean mayMissDelete() {
        return !write.isOrderedAdd()
                && (order.roles().isResigning()
                        || params.slots(shard).readers().stream().anyMatch(shard.peers()::isArriving));
    }

    /** The callback stores the add at once, so the add waits here for its claim, and for the end of a concurrent delete. */
    @Override
    protected void proceed(QuorumRecord read) {
        Record found = read.isConfirmed() ? read.record() : Record.empty();
        BooleanSupplier isClaiming = read.isConfirmed() ? claims.claimIfNeeded(params, found) : () -> false;
        BooleanSupplier mustWait =
                () -> isClaiming.getAsBoolean() || order.fences().blocksAdd(params, write, found);
        RetirementState retirements = shard.state().retirement();
        WritePause.begin(shard, params, mustWait, Outcome.NOT_APPLIED, callback, () -> {
            if (retirements.equals(shard.state().retirement())) {
                callback.onSuccess(order.roles().isResigning() && mayMissDelete() ? unconfirmed() : read);
            } else {
                begin(callback);
            }
        });
    }
}
