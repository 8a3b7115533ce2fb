package io.whorl.testkit.simulation.clients;

import io.whorl.core.changes.ChangeListener;
import io.whorl.core.changes.ChangeToken;
import io.whorl.core.changes.FollowPosition;
import io.whorl.core.changes.FollowScope;
import io.whorl.core.changes.FollowScope.ListingContent;
import io.whorl.core.changes.KeyChange;
import io.whorl.core.changes.ListingCause;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.Failure;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.Probe;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The map that a simulated follower keeps of its bucket. It checks that no key goes back unannounced (C3).
 *
 * <p>A view removes the keys that a listing lacks. The subscriber of a plain stream only learns that deletes may have
 * been missed, so it marks its keys of that partition as doubtful until they are delivered again.
 */
final class FollowerMap implements ChangeListener, FollowerCheck.FollowerCopy {
    private final String name;
    private final BucketDefinition bucket;
    private final boolean isView;
    private final ViolationLog violations;
    private final Kernel kernel;
    private final FollowPosition[] positions;
    private final Map<ByteKey, List<Sibling>> values = new TreeMap<>();
    private final Set<ByteKey> doubtful = new TreeSet<>();

    /** The states that this subscription has delivered, since the last rollback of their partition. */
    private final Map<ByteKey, ReadResult> delivered = new TreeMap<>();

    /** The keys that were delivered since the listing of their partition began. */
    private final Set<ByteKey> listed = new TreeSet<>();

    FollowerMap(
            String name,
            BucketDefinition bucket,
            int partitions,
            boolean isView,
            ViolationLog violations,
            Kernel kernel) {
        this.name = name;
        this.bucket = bucket;
        this.isView = isView;
        this.violations = violations;
        this.kernel = kernel;
        this.positions = new FollowPosition[partitions];
        Arrays.fill(positions, FollowPosition.UNKNOWN);
    }

    FollowScope scope() {
        return new FollowScope(
                0, positions.length, new byte[0], true, isView ? ListingContent.ALL : ListingContent.CHANGED);
    }

    /** Returns what the subscriber stores together with its token, as the map of a later subscription. */
    FollowerMap checkpoint() {
        FollowerMap copy = new FollowerMap(name, bucket, positions.length, isView, violations, kernel);
        copy.values.putAll(values);
        copy.doubtful.addAll(doubtful);
        return copy;
    }

    byte[] token() {
        return new ChangeToken(1, bucket.number(), new byte[0], 0, List.of(positions)).encode();
    }

    @Override
    public void onChanges(int partition, List<KeyChange> changes) {
        for (KeyChange change : changes) {
            ByteKey key = new ByteKey(change.key());
            ReadResult before = delivered.put(key, change.state());
            if (before != null && goesBack(before, change.state())) {
                violations.add(
                        Checker.FOLLOWER_WENT_BACK,
                        name + " received " + change.state() + " for key " + text(key) + " after " + before);
            }
            values.put(key, change.state().siblings());
            doubtful.remove(key);
            listed.add(key);
        }
    }

    /** Returns true if a replaced value has returned, or a value has gone although no write has replaced it. */
    private static boolean goesBack(ReadResult before, ReadResult after) {
        return after.siblings().stream()
                        .anyMatch(sibling -> !before.siblings().contains(sibling)
                                && before.history().contains(sibling.dot()))
                || before.siblings().stream()
                        .anyMatch(sibling -> !after.history().contains(sibling.dot()));
    }

    @Override
    public void onListingStart(int partition, ListingCause cause) {
        listed.removeIf(key -> partitionOf(key) == partition);
        if (cause == ListingCause.ROLLBACK) {
            delivered.keySet().removeIf(key -> partitionOf(key) == partition);
        }
        kernel.probes().hitIf(Probe.FOLLOWER_LISTED, cause == ListingCause.GAP);
        kernel.probes().hitIf(Probe.FOLLOWER_ROLLED_BACK, cause == ListingCause.ROLLBACK);
    }

    @Override
    public void onListingEnd(int partition, ListingCause cause) {
        for (ByteKey key : List.copyOf(values.keySet())) {
            if (partitionOf(key) == partition
                    && !listed.contains(key)
                    && !values.get(key).isEmpty()) {
                if (isView) {
                    values.remove(key);
                } else {
                    doubtful.add(key);
                }
            }
        }
    }

    @Override
    public void onPosition(int partition, FollowPosition position) {
        FollowPosition before = positions[partition];
        kernel.probes()
                .hitIf(
                        Probe.FOLLOWER_TOOK_RETIREMENT,
                        before.known()
                                && position.dots().retiredThrough()
                                        > before.dots().retiredThrough());
        positions[partition] = position;
    }

    /** The bucket was dropped. */
    @Override
    public void onEnd(Failure failure) {
        values.clear();
    }

    private int partitionOf(ByteKey key) {
        return KeyHash.partition(bucket.hash(key.bytes()), positions.length);
    }

    @Override
    public long bucketNumber() {
        return bucket.number();
    }

    /** Describes a key whose values differ from those of the settled replicas, if there is one. */
    @Override
    public Optional<String> differenceFrom(Map<ByteKey, Record> stored) {
        Set<ByteKey> keys = new TreeSet<>(stored.keySet());
        keys.addAll(values.keySet());
        keys.removeAll(doubtful);
        for (ByteKey key : keys) {
            List<Sibling> expected = stored.getOrDefault(key, Record.empty()).newestFirst();
            List<Sibling> actual = values.getOrDefault(key, List.of());
            if (!actual.equals(expected)) {
                return Optional.of(name + " has " + actual + " for key " + text(key) + ", but the replicas have "
                        + expected + "; " + positions[partitionOf(key)]);
            }
        }
        return Optional.empty();
    }

    static String text(ByteKey key) {
        return new String(key.bytes(), StandardCharsets.UTF_8);
    }
}
