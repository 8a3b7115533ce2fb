package io.whorl.core.coordinate.write;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.message.Mutation.AddMutation;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.replica.QuorumRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.version.CounterRestart;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import io.whorl.core.version.Subtotal;
import java.util.List;

/**
 * An add that depends on the adds before it, because it returns the total or keeps the counter's expiry.
 *
 * <p>The add is stored like any other, in the coordinator's own subtotal, so it counts exactly once even if two nodes
 * coordinate at the same time. The order comes from the {@link WriteForwarder}, which sends all ordered adds of a
 * counter to one replica node. That node looks at the counter and writes the add in one step on its lane, so the adds
 * need no condition and no retries, and their quorum reads and replications overlap.
 *
 * @param write the add with the expiry that is to be stored
 * @param total the counter's value after the add, or 0 if the caller has not asked for it
 */
record OrderedAdd(AddMutation write, long total) {

    /**
     * Determines the expiry and the total of an add. Must be called in the same step as the write.
     *
     * @param mayStoreRead whether the record of the quorum read may be merged into the replica
     */
    static OrderedAdd plan(
            Replica replica, byte[] key, AddMutation write, QuorumRecord read, boolean mayStoreRead, PlantedBugs bugs) {
        Record local = replica.current(key);
        Record counter = read.isConfirmed() ? local.join(read.record()) : local;
        if (mayStoreRead && !local.siblingDots().equals(counter.siblingDots())) {
            // The read has found a plain add that another node is still replicating. The next add's read may ask other
            // replicas and miss it, and would then return a total that this add has returned.
            replica.receive(List.of(new IncomingRecord(key, read.record(), DotSet.empty())));
        }
        if (bugs.has(PlantedBug.TOTAL_FROM_PRIOR_READ)) {
            counter = read.isConfirmed() ? read.record() : counter;
        }
        List<Sibling> counted = CounterRestart.counted(counter.newestFirst(), read.readAt());
        boolean keeps = write.keepsExpiry() && !counted.isEmpty();
        if (bugs.has(PlantedBug.WINDOW_EXTENDED)) {
            keeps = false;
        }
        return new OrderedAdd(
                keeps ? write.withExpiry(counted.get(0).expiry()) : write,
                write.returnsTotal() ? Subtotal.total(counted) + write.delta() : 0);
    }
}
