package io.whorl.core.replica;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.store.ReplicaStore;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.RetiredIncarnations;
import io.whorl.core.version.Sibling;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The wrong algorithms that planted bugs substitute for a replica's steps. None of them runs outside tests. */
public final class PlantedReplicaSteps {
    private final Map<ByteKey, Record> lastRead = new TreeMap<>();

    /** {@link PlantedBug#FILL_OF_ANOTHER_INSTANT}: returns the record that the previous read of the key found. */
    RecordExcerpt excerptOfAnotherInstant(ReplicaStore store, byte[] key, boolean withValues) {
        Record current = store.records().get(key);
        Record previous = lastRead.put(new ByteKey(key), current);
        Record record = previous == null ? current : previous;
        return new RecordExcerpt(
                withValues ? record : record.withheld(), store.seen().bases());
    }

    /** {@link PlantedBug#NEWEST_SWEPT_ALONE}: keeps the older siblings of an expired value. */
    public static List<Sibling> allButNewest(Record stored) {
        return stored.newestFirst().subList(1, stored.siblings().size());
    }

    /** {@link PlantedBug#LAST_WRITE_WINS_IN_JOIN}: drops all siblings except the newest. */
    static Record newestSiblingOnly(Record merged) {
        return merged.siblings().size() > 1 ? new Record(merged.newestFirst().subList(0, 1), merged.history()) : merged;
    }

    /**
     * {@link PlantedBug#CLOSING_IMPLIED}: adds all retired actors to a context, whether or not its caller has seen
     * their writes.
     */
    static DotSet withRetiredActors(DotSet context, DotSet seen, RetiredIncarnations retired) {
        return seen.retiredThrough() == 0 ? context : context.join(DotSet.ofRetired(seen.retiredThrough(), retired));
    }
}
