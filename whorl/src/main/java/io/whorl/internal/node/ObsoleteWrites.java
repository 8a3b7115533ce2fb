package io.whorl.internal.node;

import io.whorl.api.Conflicts;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.node.Node;
import io.whorl.core.request.KeyRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.store.StoredWrites;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSet.DotSetBuilder;
import io.whorl.core.version.Sibling;
import io.whorl.internal.platform.Platform;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the writes of a damaged database that the cluster lacks, but would not return if it had them: expired values, and values
 * that a newer one hides in a last-write-wins bucket. In other buckets, a newer value may be a sibling.
 *
 * <p>A finding takes effect in the next pass of the {@link DamagedFileCleanup}. The value then goes together with its dot log entry,
 * which may be in an earlier file, and on its own would look like a delete. Used by one thread at a time.
 */
final class ObsoleteWrites {
    private static final CoordinatorOptions OPTIONS = CoordinatorOptions.of(0, 10_000_000_000L);

    private final Node node;
    private final Platform platform;
    private final Map<ReplicaId, DotSetBuilder> found = new TreeMap<>();
    private final Map<ReplicaId, DotSet> effective = new TreeMap<>();

    /** One failure ends the reads of a pass, which could otherwise wait for a timeout for each key. */
    private boolean hasReadFailed;

    ObsoleteWrites(Node node, Platform platform) {
        this.node = node;
        this.platform = platform;
    }

    void beginPass() {
        found.forEach((replica, dots) -> effective.put(replica, dots.build()));
        hasReadFailed = false;
    }

    /** Examines an entry, and returns the dots of its replica that earlier passes have found obsolete. May block. */
    DotSet examine(StoredWrites writes) {
        DotSet obsolete = effective.getOrDefault(writes.replica(), DotSet.empty());
        if (!writes.siblings().isEmpty()
                && !obsolete.containsAll(writes.dots())
                && (hasExpired(writes) || isHidden(writes))) {
            found.computeIfAbsent(writes.replica(), replica -> DotSet.builder()).join(writes.dots());
        }
        return obsolete;
    }

    private boolean hasExpired(StoredWrites writes) {
        long now = node.monitor().expiryMillis();
        return writes.siblings().stream().allMatch(sibling -> sibling.hasExpired(now));
    }

    private boolean isHidden(StoredWrites writes) {
        return !hasReadFailed
                && node.state()
                        .flatMap(state -> state.bucket(writes.replica().bucket()))
                        .filter(bucket -> bucket.options().conflicts() == Conflicts.LAST_WRITE_WINS
                                && !bucket.options().counters())
                        .flatMap(bucket -> read(bucket, writes.key()))
                        .filter(current -> newestTimestamp(current.siblings()) > newestTimestamp(writes.siblings()))
                        .isPresent();
    }

    private static long newestTimestamp(List<Sibling> siblings) {
        return siblings.stream().mapToLong(Sibling::timestamp).max().orElse(Long.MIN_VALUE);
    }

    private Optional<ReadResult> read(BucketDefinition bucket, byte[] key) {
        CompletableFuture<Optional<ReadResult>> response = new CompletableFuture<>();
        node.submit(bucket, new KeyRequest.ReadRequest(key, true), OPTIONS, new Callback<>() {
            @Override
            public void onSuccess(ReadResult result) {
                response.complete(Optional.of(result));
            }

            @Override
            public void onFailure(Failure failure) {
                response.complete(Optional.empty());
            }
        });
        try {
            platform.await(response, OPTIONS.timeoutNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Optional<ReadResult> result = response.getNow(Optional.empty());
        hasReadFailed = result.isEmpty();
        return result;
    }
}
