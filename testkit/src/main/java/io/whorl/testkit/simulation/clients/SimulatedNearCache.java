package io.whorl.testkit.simulation.clients;

import io.whorl.core.changes.ChangeListener;
import io.whorl.core.changes.FollowPosition;
import io.whorl.core.changes.FollowScope;
import io.whorl.core.changes.FollowScope.ListingContent;
import io.whorl.core.changes.Follower;
import io.whorl.core.changes.KeyChange;
import io.whorl.core.changes.ListingCause;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.Failure;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A near cache without a limit on its size or on the age of its entries, so that a stale entry stays to be found. */
final class SimulatedNearCache implements ChangeListener, FollowerCheck.FollowerCopy {
    private final BucketDefinition bucket;
    private final FollowPosition[] positions;
    private final Map<ByteKey, CachedRead> entries = new TreeMap<>();

    /**
     * @param checked false if the read or the follower had seen a write that no seen-set of the follower's sources
     *     contained. If such a write is lost, only the real cache's limit on the age removes the entry
     */
    private record CachedRead(int partition, List<Sibling> siblings, boolean checked) {}

    SimulatedNearCache(BucketDefinition bucket, int partitions) {
        this.bucket = bucket;
        this.positions = new FollowPosition[partitions];
    }

    FollowScope scope() {
        return new FollowScope(0, positions.length, new byte[0], false, ListingContent.NONE);
    }

    /** Keeps the result of a read if the follower admits it, and returns true if it does. */
    boolean offer(Follower follower, byte[] key, ReadResult read) {
        int partition = KeyHash.partition(bucket.hash(key), positions.length);
        boolean admitted = follower.admits(partition, read);
        if (admitted) {
            DotSet position = positions[partition].dots();
            boolean checked =
                    position.containsAll(read.history()) && position.containsAll(positions[partition].floor());
            entries.put(new ByteKey(key), new CachedRead(partition, read.siblings(), checked));
        }
        return admitted;
    }

    @Override
    public void onChanges(int partition, List<KeyChange> changes) {
        changes.forEach(change -> entries.remove(new ByteKey(change.key())));
    }

    @Override
    public void onListingEnd(int partition, ListingCause cause) {
        entries.values().removeIf(entry -> entry.partition == partition);
    }

    @Override
    public void onPosition(int partition, FollowPosition position) {
        positions[partition] = position;
    }

    /** The bucket was dropped. */
    @Override
    public void onEnd(Failure failure) {
        entries.clear();
    }

    @Override
    public long bucketNumber() {
        return bucket.number();
    }

    /** Describes an entry that differs from what a read of the settled replicas returns, if there is one. */
    @Override
    public Optional<String> differenceFrom(Map<ByteKey, Record> stored) {
        for (Map.Entry<ByteKey, CachedRead> entry : entries.entrySet()) {
            Record record = stored.getOrDefault(entry.getKey(), Record.empty());
            List<Sibling> expected =
                    ReadResult.of(record, bucket.options(), () -> 0).siblings();
            if (entry.getValue().checked && !entry.getValue().siblings.equals(expected)) {
                return Optional.of("the near cache of " + bucket.name() + " has " + entry.getValue().siblings
                        + " for key " + FollowerMap.text(entry.getKey()) + ", but the replicas have " + expected);
            }
        }
        return Optional.empty();
    }
}
