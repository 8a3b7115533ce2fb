package io.whorl.internal.changes;

import io.whorl.api.Changes;
import io.whorl.core.feature.changes.ChangeToken;
import io.whorl.core.feature.changes.FollowPosition;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.RetiredIncarnations;
import io.whorl.internal.feed.FollowedBucket;
import io.whorl.internal.request.RequestDispatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * The writes that a subscriber has applied to its copy, and that its stream's latest token does not cover.
 *
 * <p>A stream finds a lost write only if the write is in the floor of the token from which it resumes. A subscriber that
 * cannot store a state together with its token therefore stores a {@linkplain #raise raised} token before it applies the
 * state. That token has the old position, so it skips no change.
 *
 * <p>Not thread-safe. A method that meets a new retirement of actors asks the cluster for its state, so it may block and
 * throw {@link io.whorl.api.WhorlException}. It can then be called again.
 */
public final class TokenFloor {
    private final FollowedBucket<?, ?> bucket;

    /** By partition. No set is empty. */
    private final Map<Integer, DotSet> uncovered = new TreeMap<>();

    /** The part of {@link #uncovered} that was there at the latest call of {@link #checkOverdue}. */
    private final Map<Integer, DotSet> due = new TreeMap<>();

    /** Creates an empty floor for the tokens of these changes. */
    public TokenFloor(Changes<?, ?> changes) {
        this.bucket = ((ChangesHandle<?, ?>) changes).bucket();
    }

    /** Adds the history of a state of an encoded key, which a stream has delivered or a read has returned. */
    public void add(byte[] key, DotSet history) {
        retirementsThrough(history.retiredThrough())
                .map(history::resolved)
                .filter(dots -> !dots.isEmpty())
                .ifPresent(dots -> uncovered.merge(bucket.partitionOf(key), dots, DotSet::join));
    }

    /** Forgets the writes that a token of the running stream covers. Its later tokens cover them too. */
    public void onToken(String text) {
        if (uncovered.isEmpty()) {
            return;
        }
        resolved(text).ifPresent(token -> {
            removeCovered(uncovered, token);
            removeCovered(due, token);
        });
    }

    private static void removeCovered(Map<Integer, DotSet> writes, ChangeToken token) {
        writes.replaceAll((partition, dots) -> dots.minus(
                token.positions().get(partition - token.firstPartition()).floor()));
        writes.values().removeIf(DotSet::isEmpty);
    }

    /**
     * Returns the token with the added writes in its floor. A partition without a position has no floor, and a stream
     * that resumes lists it whole.
     */
    public String raise(String text) {
        return uncovered.isEmpty()
                ? text
                : resolved(text).map(this::raised).map(ChangeTokenText::of).orElse(text);
    }

    private ChangeToken raised(ChangeToken token) {
        List<FollowPosition> positions = new ArrayList<>(token.positions());
        uncovered.forEach((partition, dots) -> {
            int index = partition - token.firstPartition();
            FollowPosition at = positions.get(index);
            if (at.known()) {
                positions.set(index, new FollowPosition(at.dots(), at.floor().join(dots), true));
            }
        });
        return withPositions(token, positions);
    }

    /**
     * Returns a test whether a token's position contains a write to an encoded key.
     *
     * @throws IllegalArgumentException if the token is damaged, or belongs to another bucket
     */
    public BiPredicate<byte[], Dot> deliveredBefore(String text) {
        Optional<ChangeToken> parsed = resolved(text);
        return (key, dot) -> parsed.map(
                        token -> token.positions().get(bucket.partitionOf(key) - token.firstPartition()))
                .filter(position -> position.known() && position.dots().contains(dot))
                .isPresent();
    }

    /** Returns the retirements that the subscriber's node or client knows of. */
    public RetiredIncarnations knownRetirements() {
        return retirementsThrough(0).orElseThrow();
    }

    /** Returns true if no token has covered some write that was added before the previous call. */
    public boolean checkOverdue() {
        boolean isOverdue = !due.isEmpty();
        due.putAll(uncovered);
        return isOverdue;
    }

    /** Returns the token with positions as a follower has them, unless it names an unknown retirement. */
    private Optional<ChangeToken> resolved(String text) {
        ChangeToken token = ChangeTokenText.parse(text, bucket);
        return retirementsThrough(token.newestRetirement())
                .map(retired -> withPositions(
                        token,
                        token.positions().stream()
                                .map(at -> resolved(at, retired))
                                .toList()));
    }

    private static FollowPosition resolved(FollowPosition decoded, RetiredIncarnations retired) {
        DotSet dots = decoded.dots().resolved(retired);
        return new FollowPosition(dots, decoded.floor().resolved(retired).join(dots), decoded.known());
    }

    private static ChangeToken withPositions(ChangeToken token, List<FollowPosition> positions) {
        return new ChangeToken(token.cluster(), token.bucket(), token.prefix(), token.firstPartition(), positions);
    }

    /** Returns empty if the cluster lacks that retirement, because it was started from older directories. */
    private Optional<RetiredIncarnations> retirementsThrough(long number) {
        RequestDispatcher requests = bucket.requests();
        ClusterState state = requests.node().state().orElseThrow(requests::closedException);
        if (number > state.retirement().retired().latestNumber()) {
            state = requests.newestState("changes", bucket.reading().timeoutNanos());
        }
        return Optional.of(state.retirement().retired()).filter(retired -> number <= retired.latestNumber());
    }
}
