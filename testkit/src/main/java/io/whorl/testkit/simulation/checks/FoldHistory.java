package io.whorl.testkit.simulation.checks;

import io.whorl.api.BucketOptions;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.version.Dot;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import io.whorl.core.version.Subtotal;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.BitSet;
import java.util.List;

/**
 * Adds the writes that fold a counter's abandoned subtotals to the {@link History}. It recognizes only writes that leave the
 * total as it is, so any other is reported as a write that no client has asked for.
 */
final class FoldHistory {
    private final History history;

    FoldHistory(History history) {
        this.history = history;
    }

    /** Records a new dot and returns true if it belongs to a fold. */
    boolean onWriteCreated(SimulatedHost host, ReplicaHistory replica, Dot dot, byte[] key, WriteBatch batch) {
        if (history.epochs().optionsOf(replica.id.bucket()).stream().noneMatch(BucketOptions::counters)) {
            return false;
        }
        Record before = StoredLayout.record(host.disk().originalRecord(StoredLayout.recordKey(replica.id, key)));
        Record after = WriteAttribution.recordAfter(host, replica, key, batch);
        List<Sibling> pair = after.siblings().stream()
                .filter(sibling -> Subtotal.isOfFold(sibling) && !before.has(sibling.dot()))
                .filter(sibling -> sibling.dot().actor().equals(dot.actor()))
                .toList();
        for (Sibling added : pair) {
            if (added.dot().equals(dot) && Subtotal.total(pair) == 0) {
                history.writes()
                        .requireValue(
                                host,
                                history.writes().onOwnWrite(host, replica, dot, key, added.value(), new BitSet()),
                                batch);
                return true;
            }
        }
        List<Sibling> removed = before.siblings().stream()
                .filter(sibling -> !after.has(sibling.dot()))
                .toList();
        if (after.has(dot)
                || Subtotal.total(removed) != 0
                || removed.isEmpty()
                || after.siblings().stream().noneMatch(Subtotal::isOfFold)) {
            return false;
        }
        BitSet seen = replica.key(key).withPredecessors(event -> before.has(event.dot) && !after.has(event.dot));
        history.writes().onOwnWrite(host, replica, dot, key, null, seen).isFold = true;
        return true;
    }
}
