package io.whorl.internal.changes;

import io.whorl.api.CodecException;
import io.whorl.api.KeyEvent;
import io.whorl.api.Outcome;
import io.whorl.api.Subscription;
import io.whorl.api.WhorlException;
import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.changes.ChangeListener;
import io.whorl.core.changes.ChangeToken;
import io.whorl.core.changes.FollowPosition;
import io.whorl.core.changes.FollowScope;
import io.whorl.core.changes.KeyChange;
import io.whorl.core.changes.ListingCause;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Failure.FailureType;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.spi.Lane;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Sibling;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.Encoding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One subscription to {@link io.whorl.api.Changes}. It turns what a feed delivers into {@link KeyEvent}s, and keeps the positions
 * that the subscriber has handled. Its state is accessed only on the feed's thread, except for those positions.
 *
 * <p>When the subscriber throws, the feed moves on, so that one key does not hold up the others. The stream keeps the
 * failed state for a retry, until a newer state of the key replaces it. Meanwhile the tokens keep that partition's
 * earlier position. If too many states have failed, the stream blocks the feed until retries succeed, or
 * until reads show that those states have been replaced.
 */
public final class KeyEventStream<K, V> implements ChangeListener, Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(KeyEventStream.class);

    private static final long CHECKPOINT_NANOS = 1_000_000_000L;

    /** An unchanged token is repeated after this time, so that a subscriber can tell that it is alive. */
    private static final long REPEAT_NANOS = 5_000_000_000L;

    private static final long NOT_FAILING = Long.MIN_VALUE;

    private static final long MIN_RETRY_NANOS = 100_000_000L;
    private static final long MAX_RETRY_NANOS = 5_000_000_000L;
    private static final long MAX_FAILED_BYTES = 4 << 20;
    private static final int BYTES_PER_CHANGE = 256;
    private static final int READS_PER_RETRY = 256;

    private final FollowedBucket<K, V> bucket;
    private final Platform platform;
    private final FollowScope scope;
    private final Consumer<? super KeyEvent<K, V>> subscriber;
    private final BiConsumer<? super K, ? super CodecException> skip;
    private final DeliveryGate gate;
    private final ThrottledWarning subscriberFailure;
    private final ThrottledWarning decodingFailure;
    private final ChangeFeed feed;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    // By the index of the partition within the scope.
    private final FollowPosition[] delivered;
    private final AtomicReferenceArray<FollowPosition> handled;
    private final int[] failedKeys;

    /** The partitions for which the subscriber is due a {@code Missed}. One event covers them all. */
    private final BitSet missed = new BitSet();

    private final Map<ByteKey, FailedChange> failed = new LinkedHashMap<>();
    private final List<RetryWait> retryWaits = new ArrayList<>();
    private long failedBytes;
    private long retryNanos = MIN_RETRY_NANOS;
    private boolean retryScheduled;

    /** Since when the subscriber has, without a break, been due some change or {@code Missed} for which it has thrown. */
    private volatile long failingSince = NOT_FAILING;

    private boolean missedHasFailed;

    /** The token that the subscriber has last received. */
    private String token;

    private long tokenSentAt;

    /** False only if the token is up to date. */
    private boolean positionsChanged = true;

    private Lane.Timer checkpointTimer;

    /** True while the timer waits only to repeat the token, so that an idle stream seldom wakes its thread. */
    private boolean idle;

    /** Waits until the subscriber has handled some failed keys, and is due no {@code Missed}. */
    private record RetryWait(Set<ByteKey> keys, Runnable onHandled) {}

    /**
     * @param overtaken whether the partition was listed since, so that the key may have been deleted unnoticed
     * @param needsRead whether the change has only a key, whose state each attempt reads
     */
    private record FailedChange(int partition, KeyChange change, boolean overtaken, boolean needsRead) {
        long bytes() {
            long bytes = BYTES_PER_CHANGE + change.key().length;
            for (Sibling sibling : change.state().siblings()) {
                bytes += sibling.value().length;
            }
            return bytes;
        }

        /** Returns true if the read has seen this state, and has found another one. */
        boolean isReplacedIn(ReadResult read) {
            ReadResult state = change.state();
            return state.siblings().stream().allMatch(old -> read.history().contains(old.dot()))
                    && (read.siblings().size() < state.siblings().size()
                            || read.siblings().stream()
                                    .anyMatch(found -> !state.history().contains(found.dot())));
        }
    }

    /** @param skip receives the keys whose values cannot be decoded; null to try them again */
    KeyEventStream(
            FollowedBucket<K, V> bucket,
            FollowScope scope,
            Consumer<? super KeyEvent<K, V>> subscriber,
            BiConsumer<? super K, ? super CodecException> skip,
            DeliveryGate gate) {
        this.skip = skip;
        this.gate = gate;
        this.bucket = bucket;
        this.platform = bucket.platform();
        this.scope = scope;
        this.subscriber = subscriber;
        this.subscriberFailure = new ThrottledWarning(
                platform,
                LOG,
                "A subscriber to the changes of bucket '" + bucket.definition().name()
                        + "' threw an exception; the event will be delivered again unless the subscription ends");
        this.decodingFailure = new ThrottledWarning(
                platform,
                LOG,
                "A change of bucket '" + bucket.definition().name()
                        + "' cannot be decoded. Its subscriber lacks that key until it is written again or deleted");
        this.delivered = new FollowPosition[scope.partitions()];
        Arrays.fill(delivered, FollowPosition.UNKNOWN);
        this.handled = new AtomicReferenceArray<>(delivered);
        this.failedKeys = new int[scope.partitions()];
        this.feed = new ChangeFeed(bucket, scope, this);
    }

    /** Returns the feed, which knows the lag and can wait until the subscriber is current. */
    public ChangeFeed feed() {
        return feed;
    }

    /**
     * Runs a task on the feed's thread, after the {@code Missed} and the token that would otherwise wait for the next
     * checkpoint. Can be called on any thread.
     */
    public void afterPendingEvents(Runnable task) {
        feed.schedule(0, () -> {
            publishMissed();
            String next = currentToken();
            if (!next.equals(token)) {
                publishToken(next);
            }
            task.run();
        });
    }

    void startCheckpoints() {
        feed.schedule(CHECKPOINT_NANOS, this::checkpoint);
    }

    /**
     * Starts the stream of a group's consumer, without waiting for a replica.
     *
     * @param positions covers the scope; empty to start from the beginning
     */
    void startUnchecked(Optional<ChangeToken> positions) {
        positions.ifPresent(start -> {
            for (int index = 0; index < handled.length(); index++) {
                handled.set(index, start.positions().get(scope.firstPartition() - start.firstPartition() + index));
            }
        });
        feed.startUnchecked(positions);
        startCheckpoints();
    }

    /** Returns the position up to which the subscriber has handled each partition. Can be called on any thread. */
    List<FollowPosition> handledPositions() {
        return IntStream.range(0, handled.length()).mapToObj(handled::get).toList();
    }

    @Override
    public CompletionStage<Void> ended() {
        return feed.ended();
    }

    @Override
    public Duration lag() {
        return feed.isRunning() ? feed.lag() : Duration.ZERO;
    }

    @Override
    public long lagNanos() {
        long since = failingSince;
        return since == NOT_FAILING ? 0 : platform.nanoTime() - since;
    }

    private void updateFailingSince() {
        if (failed.isEmpty() && !missedHasFailed) {
            failingSince = NOT_FAILING;
        } else if (failingSince == NOT_FAILING) {
            failingSince = platform.nanoTime();
        }
        endRetryWaits();
    }

    // ---- waiting for the subscriber

    @Override
    public void awaitCurrent(Duration timeout) {
        long nanos = ChangeFeed.timeoutNanos(timeout);
        try {
            feed.await("awaitCurrent", nanos, current -> whenCurrent(nanos, current));
        } catch (WhorlException e) {
            if (closed.isDone()) {
                throw new IllegalStateException(
                        "the subscription to the changes of bucket '"
                                + bucket.definition().name() + "' is closed",
                        e);
            }
            throw e;
        }
    }

    /** The asynchronous form of {@link #awaitCurrent}. Must be called on the feed's thread, which also calls back. */
    void whenCurrent(long timeoutNanos, Callback<Void> callback) {
        long deadline = platform.nanoTime() + timeoutNanos;
        feed.whenCurrent(timeoutNanos, new Callback<>() {
            @Override
            public void onSuccess(Void delivered) {
                whenRetried(deadline, callback);
            }

            @Override
            public void onFailure(Failure failure) {
                callback.onFailure(failure);
            }
        });
    }

    private void whenRetried(long deadline, Callback<Void> callback) {
        RetryWait wait = new RetryWait(new HashSet<>(failed.keySet()), () -> callback.onSuccess(null));
        retryWaits.add(wait);
        publishMissed();
        if (retryWaits.contains(wait)) {
            feed.schedule(Math.max(0, deadline - platform.nanoTime()), () -> {
                if (retryWaits.remove(wait)) {
                    callback.onFailure(Failure.of(
                            FailureType.TIMED_OUT,
                            Outcome.UNKNOWN,
                            "the subscriber of bucket '" + bucket.definition().name() + "' was not current before the"
                                    + " timeout, because it or a codec keeps throwing for some events; the log has the"
                                    + " exception"));
                }
            });
        }
    }

    private void endRetryWaits() {
        for (Iterator<RetryWait> waits = retryWaits.iterator(); waits.hasNext(); ) {
            RetryWait wait = waits.next();
            wait.keys.retainAll(failed.keySet());
            if (wait.keys.isEmpty() && missed.isEmpty()) {
                waits.remove();
                advanceAllHandled();
                wait.onHandled.run();
            }
        }
    }

    /**
     * Delivers the present state of a key of the scope, even if it has not changed. Can be called on any thread.
     *
     * @param onHandled runs on the feed's thread once the subscriber has returned for the key
     */
    void redeliver(byte[] key, Runnable onHandled) {
        feed.schedule(0, () -> {
            if (!failed.containsKey(new ByteKey(key))) {
                KeyChange unread = new KeyChange(key, new ReadResult(List.of(), DotSet.empty()));
                remember(new FailedChange(bucket.partitionOf(key), unread, false, true));
            }
            retryWaits.add(new RetryWait(new HashSet<>(Set.of(new ByteKey(key))), onHandled));
            updateFailingSince();
            scheduleRetry();
        });
    }

    // ---- changes

    @Override
    public void onChanges(int partition, List<KeyChange> changes) {
        for (KeyChange change : changes) {
            if (!feed.isRunning()) {
                return;
            }
            if (!failed.isEmpty()) {
                forget(failed.remove(new ByteKey(change.key())));
            }
            if (!deliver(change)) {
                remember(new FailedChange(partition, change, false, false));
                updateFailingSince();
                blockWhile(() -> failedBytes > MAX_FAILED_BYTES, this::freeCapacity);
                scheduleRetry();
            }
        }
        updateFailingSince();
    }

    private boolean deliver(KeyChange change) {
        ReadResult state = withoutExpired(change.state());
        K key = null;
        KeyEvent<K, V> event;
        try {
            key = bucket.encoding().decodeKey(change.key());
            event = new KeyEvent.Changed<>(key, bucket.versioned().apply(change.key(), state));
        } catch (Throwable e) { // Other languages of the JVM throw checked exceptions through a codec.
            if (state.siblings().isEmpty() && !(e instanceof OutOfMemoryError)) {
                // The key itself is unreadable, so the subscriber has nothing to remove.
                return true;
            }
            return onUndecodable(change.key(), key, e);
        }
        return call(change.key(), subscriber, event);
    }

    /**
     * Returns true if the change is skipped.
     *
     * @param key null if the key itself cannot be decoded
     */
    private boolean onUndecodable(byte[] encodedKey, K key, Throwable thrown) {
        boolean skips = skip != null && thrown instanceof CodecException;
        if (skips && key != null) {
            return call(encodedKey, failure -> skip.accept(key, failure), (CodecException) thrown);
        }
        decodingFailure.log(thrown);
        return skips;
    }

    private boolean readAndDeliver(byte[] key) {
        try {
            return feed.readAtPosition(key).map(this::deliver).orElse(false);
        } catch (WhorlException e) {
            LOG.debug(
                    "A key of bucket '{}' cannot be read for its redelivery",
                    bucket.definition().name(),
                    e);
            return false;
        }
    }

    /** A state may have waited for a retry, or for a slow subscriber, since its replica read it. */
    private ReadResult withoutExpired(ReadResult state) {
        List<Sibling> live = FeedClock.unexpired(state.siblings(), feed.clusterMillis());
        return live.size() == state.siblings().size() ? state : new ReadResult(live, state.history());
    }

    private void remember(FailedChange change) {
        failed.put(new ByteKey(change.change.key()), change);
        failedBytes += change.bytes();
        failedKeys[change.partition - scope.firstPartition()]++;
    }

    private void forget(FailedChange change) {
        if (change != null) {
            failedBytes -= change.bytes();
            failedKeys[change.partition - scope.firstPartition()]--;
        }
    }

    private void forgetFailed(int partition) {
        for (Iterator<FailedChange> changes = failed.values().iterator(); changes.hasNext(); ) {
            FailedChange next = changes.next();
            if (next.partition == partition) {
                changes.remove();
                forget(next);
            }
        }
    }

    private void scheduleRetry() {
        if (!retryScheduled && !failed.isEmpty()) {
            retryScheduled = true;
            feed.schedule(retryNanos, () -> {
                retryScheduled = false;
                retryFailed();
                scheduleRetry();
            });
        }
    }

    private void retryFailed() {
        int before = failed.size();
        for (Iterator<FailedChange> changes = failed.values().iterator(); changes.hasNext() && feed.isRunning(); ) {
            FailedChange next = changes.next();
            if (next.needsRead ? readAndDeliver(next.change.key()) : deliver(next.change)) {
                changes.remove();
                forget(next);
                if (next.overtaken) {
                    addMissed(next.partition);
                }
            }
        }
        retryNanos =
                failed.size() < before || before == 0 ? MIN_RETRY_NANOS : Math.min(MAX_RETRY_NANOS, 2 * retryNanos);
        updateFailingSince();
        onCheckpointDue();
    }

    private void freeCapacity() {
        retryFailed();
        if (failedBytes > MAX_FAILED_BYTES) {
            forgetReplaced();
        }
    }

    /**
     * Reads some of the failed keys, in rotation, and forgets the states that have been replaced. A blocked feed cannot
     * deliver their successors, so bad values would otherwise block it even after they have been corrected. A
     * {@code Missed} follows, because a successor can be lost before the feed receives it.
     */
    private void forgetReplaced() {
        for (FailedChange next : failed.values().stream().limit(READS_PER_RETRY).toList()) {
            ByteKey key = new ByteKey(next.change.key());
            failed.put(key, failed.remove(key)); // to the end of the rotation
            try {
                if (feed.isRunning() && !next.needsRead && next.isReplacedIn(bucket.read(next.change.key()))) {
                    forget(failed.remove(key));
                    addMissed(next.partition);
                }
            } catch (WhorlException e) {
                LOG.debug(
                        "A failed key of bucket '{}' cannot be read",
                        bucket.definition().name(),
                        e);
                return;
            }
        }
    }

    /** Blocks the feed, and repeats an attempt after growing pauses, for as long as the condition holds. */
    private void blockWhile(BooleanSupplier condition, Runnable attempt) {
        for (long pause = MIN_RETRY_NANOS;
                condition.getAsBoolean() && feed.isRunning();
                pause = Math.min(CHECKPOINT_NANOS, 2 * pause)) {
            try {
                if (!platform.await(closed, pause)) {
                    attempt.run();
                }
            } catch (InterruptedException e) {
                LOG.debug(
                        "The subscriber of bucket '{}' has left its thread interrupted",
                        bucket.definition().name());
            }
        }
    }

    // ---- listings

    @Override
    public void onListingStart(int partition, ListingCause cause) {
        if (cause == ListingCause.ROLLBACK) {
            // The failed states may be lost writes. The listing delivers all keys that still exist.
            forgetFailed(partition);
            // Keys may go back in this listing, which the subscriber must learn first.
            addMissed(partition);
            publishMissed();
            blockWhile(() -> !missed.isEmpty(), this::publishMissed);
        }
    }

    @Override
    public void onListingEnd(int partition, ListingCause cause) {
        if (cause != ListingCause.INITIAL) {
            addMissed(partition);
            failed.replaceAll((key, change) -> change.partition == partition && !change.needsRead
                    ? new FailedChange(partition, change.change, true, false)
                    : change);
        }
    }

    private void addMissed(int partition) {
        missed.set(partition);
        onCheckpointDue();
    }

    private void publishMissed() {
        if (!missed.isEmpty() && call(null, subscriber, missedIn((BitSet) missed.clone()))) {
            missed.clear();
        }
        missedHasFailed = !missed.isEmpty();
        updateFailingSince();
    }

    private KeyEvent<K, V> missedIn(BitSet partitions) {
        // The predicate may be kept for long, so it does not refer to this stream.
        Encoding<K, V> encoding = bucket.encoding();
        BucketDefinition definition = bucket.definition();
        byte[] prefix = scope.prefix();
        int count = bucket.partitions();
        return new KeyEvent.Missed<>(key -> {
            byte[] bytes = encoding.key(key);
            return ChangesHandle.startsWith(bytes, prefix)
                    && partitions.get(KeyHash.partition(definition.hash(bytes), count));
        });
    }

    // ---- tokens

    @Override
    public void onPosition(int partition, FollowPosition position) {
        PlantedBugs bugs = bucket.requests().bugs();
        if (bugs.has(PlantedBug.UNHANDLED_POSITION_SAVED)) {
            handled.set(partition - scope.firstPartition(), position);
        }
        if (!feed.isRunning()) {
            return; // onChanges may have left out some of the changes
        }
        int index = partition - scope.firstPartition();
        delivered[index] = position;
        advanceHandled(index);
        onCheckpointDue();
    }

    private void advanceHandled(int index) {
        boolean isHandled = failedKeys[index] == 0 && !missed.get(scope.firstPartition() + index);
        FollowPosition latest = delivered[index];
        FollowPosition earlier = handled.get(index);
        if (isHandled || !latest.known()) {
            handled.set(index, latest);
        } else if (earlier.known() && earlier.floor() != latest.floor()) {
            // The floor must still cover the other keys that the subscriber has received since.
            handled.set(index, new FollowPosition(earlier.dots(), latest.floor(), true));
        }
    }

    /** Called when the token may have changed, or a {@code Missed} is due. */
    private void onCheckpointDue() {
        positionsChanged = true;
        if (idle) {
            idle = false;
            checkpointTimer.cancel();
            feed.schedule(CHECKPOINT_NANOS, this::checkpoint);
        }
    }

    private void checkpoint() {
        idle = false;
        publishMissed();
        String next = positionsChanged ? currentToken() : token;
        boolean changed = !next.equals(token);
        boolean isDue = changed || platform.nanoTime() - tokenSentAt >= REPEAT_NANOS;
        boolean sent = isDue && publishToken(next);
        positionsChanged = !failed.isEmpty() || !missed.isEmpty() || (isDue && !sent);
        idle = !positionsChanged && !changed;
        long untilRepeat = tokenSentAt + REPEAT_NANOS - platform.nanoTime();
        checkpointTimer = feed.schedule(Math.max(CHECKPOINT_NANOS, idle ? untilRepeat : 0), this::checkpoint);
    }

    /** Returns true if the subscriber has taken the token. */
    private boolean publishToken(String next) {
        boolean sent =
                feed.isRunning() && (!gate.passesTokens() || call(null, subscriber, new KeyEvent.Reached<K, V>(next)));
        if (sent) {
            token = next;
            tokenSentAt = platform.nanoTime();
        }
        return sent;
    }

    private void advanceAllHandled() {
        for (int index = 0; index < handled.length(); index++) {
            advanceHandled(index);
        }
    }

    private String currentToken() {
        advanceAllHandled();
        return ChangeTokenText.of(new ChangeToken(
                bucket.cluster(),
                bucket.definition().number(),
                scope.prefix(),
                scope.firstPartition(),
                handledPositions()));
    }

    // ---- the subscriber

    /**
     * Calls the application. Returns false if the subscription or the gate is closed, or if the application has thrown.
     *
     * @param key the key that the call concerns; null if it concerns many
     */
    private <T> boolean call(byte[] key, Consumer<? super T> application, T argument) {
        if (closed.isDone() || !gate.enter(key)) {
            return false;
        }
        try {
            application.accept(argument);
            return true;
        } catch (Throwable e) { // Other languages of the JVM throw checked exceptions through a Consumer.
            subscriberFailure.log(e);
            return false;
        } finally {
            gate.exit();
        }
    }

    @Override
    public void onEnd(Failure failure) {
        if (failure.kind() == FailureType.BUCKET_MISMATCH) {
            LOG.warn(
                    "A subscription to the changes of bucket '{}' has ended: {}",
                    bucket.definition().name(),
                    failure.detail());
            missed.set(scope.firstPartition(), scope.endPartition());
            publishMissed();
        }
    }

    @Override
    public void close() {
        closed.complete(null);
        feed.close();
    }
}
