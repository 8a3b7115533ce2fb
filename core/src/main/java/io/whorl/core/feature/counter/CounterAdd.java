package io.whorl.core.feature.counter;

import io.whorl.core.message.value.Mutation.AddMutation;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.CounterRestart;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSet.DotSetBuilder;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import io.whorl.core.version.Subtotal;
import java.util.List;

/**
 * The subtotal that a coordinator writes for an add to a counter. Subtotals that other nodes write concurrently remain
 * as siblings.
 *
 * <p>A counter expires as a whole, when its newest subtotal expires.
 *
 * @param replaced the dots that the add replaces
 * @param value the new subtotal
 * @param timestamp higher than the timestamps of all siblings, regardless of their writers' clocks, so that the last
 *     add decides the expiry
 * @param expiry the add's own expiry, or that of the counter if the add has none
 */
record CounterAdd(DotSet replaced, byte[] value, long timestamp, long expiry) {

    /**
     * Returns the add of a coordinator that has read the counter from a quorum. The add merges the coordinator's
     * subtotals into one, and removes all subtotals that have expired.
     *
     * @param current the coordinator's filled record, joined with those of the quorum
     * @param ownSubtotals the coordinator's stored subtotals, including those that the quorum has deleted
     * @param origin the coordinator's origin
     * @param timestamp the lowest timestamp that the write may have
     * @param now the time at which the read began, in wall milliseconds
     */
    static CounterAdd confirmed(
            Record current, List<Sibling> ownSubtotals, long origin, AddMutation write, long timestamp, long now) {
        List<Sibling> counted = CounterRestart.counted(current.newestFirst(), now);
        DotSetBuilder replaced = DotSet.builder();
        if (counted.isEmpty()) {
            replaced.join(current.history());
        }
        for (Sibling sibling : current.siblings()) {
            if (!counted.contains(sibling)) {
                replaced.add(sibling.dot());
            }
        }
        long sum = write.delta();
        for (Sibling sibling : ownSubtotals) {
            replaced.add(sibling.dot());
            sum += counted.contains(sibling) ? Subtotal.of(sibling).sum() : 0;
        }
        return of(replaced.build(), new Subtotal(origin, sum), counted, write, timestampAbove(current, timestamp), now);
    }

    /**
     * Returns the add of a coordinator that cannot trust its record or its clock. The add removes no other node's
     * subtotal. If the counter seems to have expired, the add is a {@link CounterRestart}.
     *
     * @param current the coordinator's record
     * @param continued the coordinator's subtotal to which the delta is added; null to begin a new one
     * @param origin the coordinator's origin
     * @param timestamp the lowest timestamp that the write may have
     * @param now the time in wall milliseconds
     */
    static CounterAdd unconfirmed(
            Record current, Sibling continued, long origin, AddMutation write, long timestamp, long now) {
        List<Sibling> siblings = current.newestFirst();
        List<Sibling> counted = CounterRestart.counted(siblings, now);
        boolean mayHaveExpired = counted.isEmpty() && (!siblings.isEmpty() || write.expiry() != 0);
        long restart = mayHaveExpired ? now : CounterRestart.inEffect(siblings, now);
        long carried = continued != null && counted.contains(continued)
                ? Subtotal.of(continued).sum()
                : 0;
        Subtotal subtotal =
                new Subtotal(restart == 0 ? origin : CounterRestart.origin(restart), carried + write.delta());
        DotSet replaced = continued == null ? DotSet.empty() : DotSet.of(continued.dot());
        return of(replaced, subtotal, counted, write, timestampAbove(current, timestamp), now);
    }

    /**
     * An add without an expiry repeats that of the counter. It then takes the lowest possible timestamp, so that it does
     * not override the expiry of an add that its coordinator has missed.
     */
    private static CounterAdd of(
            DotSet replaced, Subtotal subtotal, List<Sibling> counted, AddMutation write, long timestamp, long now) {
        if (write.isPermanent(now)) {
            return new CounterAdd(replaced, subtotal.toBytes(), timestamp, 0);
        }
        if (write.expiry() != 0 || counted.isEmpty() || counted.get(0).expiry() == 0) {
            return new CounterAdd(replaced, subtotal.toBytes(), timestamp, write.expiry());
        }
        Sibling newest = counted.get(0);
        return new CounterAdd(replaced, subtotal.toBytes(), newest.timestamp() + 1, newest.expiry());
    }

    /** Returns true if the new subtotal is a {@link CounterRestart}. */
    boolean isRestart() {
        long origin = new ByteReader(value).i64();
        return origin != CounterRestart.untagged(origin);
    }

    private static long timestampAbove(Record record, long timestamp) {
        return record.siblings().isEmpty()
                ? timestamp
                : Math.max(timestamp, record.newestFirst().get(0).timestamp() + 1);
    }
}
