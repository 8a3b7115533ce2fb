package io.whorl.testkit.simulation.checks;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the invariant that holds for each replica on its own at all times, regardless of network faults: a dot enters
 * the seen-set only together with the record that carries its effect (docs/internals/replication.md, rule 6). A replica
 * therefore holds no value that one of its seen events had seen, and it holds every seen value that no event has seen.
 *
 * <p>The check runs on every batch for the keys that the batch affects, and for all keys when a stream ends. A bug is
 * thus detected when it occurs, before a later write can mask it.
 */
final class ReplicaCheck {
    private final ViolationLog violations;
    private final SimulatedHost host;
    private final ReplicaHistory replica;
    private final ExpirationCheck expirationCheck;
    private final Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    private final Map<byte[], Record> newRecords = new TreeMap<>(Arrays::compareUnsigned);

    private final StoredRanges rangesBefore;

    /** The ranges after the batch, or null if it does not change them. */
    private StoredRanges newRanges;

    ReplicaCheck(ViolationLog violations, SimulatedHost host, ReplicaHistory replica, ExpirationCheck expirationCheck) {
        this.violations = violations;
        this.host = host;
        this.replica = replica;
        this.expirationCheck = expirationCheck;
        this.rangesBefore = new StoredRanges(host.disk(), replica);
    }

    /** Marks a key as affected by the batch. */
    void addKey(byte[] key) {
        keys.add(key);
    }

    /** Marks all keys as affected, because the seen-set grew without any records being written. */
    void addAllKeys() {
        keys.addAll(replica.keys.keySet());
    }

    /** Notes the record that the batch stores for a key; an empty record if the batch deletes it. */
    void addRecord(byte[] key, Record record) {
        keys.add(key);
        newRecords.put(key, record);
    }

    /** Notes that the batch stores or deletes the context of a range, which may affect any key. */
    void addRangeChange(BatchOperation change) {
        if (newRanges == null) {
            newRanges = new StoredRanges(host.disk(), replica);
            addAllKeys();
        }
        newRanges.apply(change);
    }

    /** Checks the replica as it will be after the batch is applied. */
    void check() {
        DotSet seen = replica.seenBy(host.index());
        for (byte[] key : keys) {
            KeyHistory history = replica.keys.get(key);
            if (history != null) {
                Record record = record(key);
                check(history, record, seen);
                if (newRecords.containsKey(key) || newRanges != null) {
                    Record before = rangesBefore.complete(key, stored(key));
                    Record next = (newRanges == null ? rangesBefore : newRanges).complete(key, record);
                    requireRemembered(history, before, next, seen);
                    if (newRecords.containsKey(key)) {
                        expirationCheck.onRecordStored(host, history, before, next);
                    }
                }
            }
        }
    }

    private Record record(byte[] key) {
        Record changed = newRecords.get(key);
        return changed != null ? changed : stored(key);
    }

    private Record stored(byte[] key) {
        return StoredLayout.record(host.disk().originalRecord(StoredLayout.recordKey(replica.id, key)));
    }

    /**
     * Checks that the new record still covers every value that the old one covered. Otherwise the replica would accept
     * a replaced value again when another node sends it.
     */
    private void requireRemembered(KeyHistory key, Record before, Record next, DotSet seen) {
        DotSet forgotten = dotsOfLiveActors(before).minus(seen.bases()).minus(dotsOfLiveActors(next));
        for (Dot dot : forgotten.dots()) {
            WriteEvent event = key.event(dot);
            if (event != null && !event.isDelete()) {
                violations.add(
                        Checker.CAME_BACK,
                        host + " forgets " + event + ", which could therefore reappear: it stores " + next
                                + " in place of " + before + ", and has seen " + seen);
                return;
            }
        }
    }

    /** Returns the record's dots whose actors are not retired. The retirement number covers the others. */
    private DotSet dotsOfLiveActors(Record record) {
        return record.withSiblingDots(record.context().only(actor -> true)).only(actor -> !replica.isRetired(actor));
    }

    private void check(KeyHistory key, Record record, DotSet seen) {
        for (Sibling sibling : record.siblings()) {
            ReplicaHistory.KeyedEvent written = replica.event(sibling.dot());
            if (written == null || written.key() != key) {
                continue;
            }
            WriteEvent event = written.event();
            for (int later = event.number + 1; later < key.events.size(); later++) {
                WriteEvent other = key.events.get(later);
                if (other.seen.get(event.number) && seen.contains(other.dot)) {
                    violations.add(
                            other.isDelete() ? Checker.CAME_BACK : Checker.FALSE_SIBLING,
                            host + " keeps " + event + " although it has seen " + other + ", which replaces it");
                    return;
                }
            }
        }
        DotSet present = record.siblingDots();
        for (int number = key.unreplaced.nextSetBit(0); number >= 0; number = key.unreplaced.nextSetBit(number + 1)) {
            WriteEvent event = key.events.get(number);
            if (seen.contains(event.dot) && !present.contains(event.dot) && !expirationCheck.mayBeGone(key, event)) {
                violations.add(
                        Checker.LOST_WRITE,
                        host + " has seen " + event + ", which nothing replaces, but does not hold it");
                return;
            }
        }
    }

    /** Passes the change to the sink if it affects the record space. */
    static void visitRecordChange(BatchOperation change, RecordSink sink) {
        if (change instanceof WriteBatch.PutEntry put && put.space() == Space.RECORDS) {
            sink.changed(put.key(), StoredLayout.record(put.value()));
        } else if (change instanceof WriteBatch.DeleteEntry delete && delete.space() == Space.RECORDS) {
            sink.changed(delete.key(), Record.empty());
        }
    }

    /** Receives the records that a batch writes or deletes. */
    interface RecordSink {
        void changed(byte[] storedKey, Record record);
    }
}
