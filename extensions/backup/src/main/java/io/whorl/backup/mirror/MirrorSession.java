package io.whorl.backup.mirror;

import static io.whorl.backup.mirror.MirrorSourceException.fromSource;

import io.whorl.api.BucketOptions;
import io.whorl.api.Changes;
import io.whorl.api.KeyEvent;
import io.whorl.api.KeyPage;
import io.whorl.api.Lock;
import io.whorl.api.RequestInterruptedException;
import io.whorl.api.Scan;
import io.whorl.api.WhorlException;
import io.whorl.backup.mirror.ChangeBuffer.ChangeBatch;
import io.whorl.internal.changes.KeyEventStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mirrors one bucket for as long as this process holds the bucket's lock.
 *
 * <p>The stream's thread fills a {@link ChangeBuffer}. The session's thread takes one batch after another, writes it,
 * and then saves the batch's token. That alone keeps the spare equal, except in three cases:
 *
 * <ol>
 *   <li><b>The stream has missed changes</b>, or starts from the beginning, which delivers no deletes. The session then
 *       compares the spare's keys with the source. It does so only once the stream has caught up: a key that is deleted
 *       after the comparison must be reported by the stream, which it is not before its partition has been listed.
 *   <li><b>A write has failed</b>, and may take effect later: as a sibling, or as an add that counts twice. The session
 *       compares those keys again once all their replicas in the spare respond.
 *   <li><b>The lock was lost during a write</b>, for example in a long pause of this process. If another mirror has
 *       taken over, the write may have replaced a newer one. The session then resets the checkpoint, which makes the
 *       other mirror copy everything again.
 * </ol>
 */
public final class MirrorSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorSession.class);

    private static final long IDLE_MILLIS = 100;
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A stream with less lag than this has no long listing in progress, whose end would need another comparison. */
    private static final long CAUGHT_UP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MAX_COMPARISON_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Bounds the memory of a comparison, which holds the values of both sides. */
    private static final int KEYS_PER_COMPARISON = 64;

    private static final int MAX_UNCERTAIN_KEYS = 100_000;

    private final MirrorGuard guard;
    private final String name;
    private final CheckpointStore checkpoints;
    private final Lock lock;
    private final MirrorProgress progress;
    private final MirroredBucket<?> source;
    private final MirroredBucket<?> spare;
    private final ChangeBuffer buffer = new ChangeBuffer();
    private final KeyEventStream<?, ?> stream;
    private final long subscribedAt;

    /** The keys that are due for a comparison. */
    private final List<Predicate<ByteBuffer>> missed = new ArrayList<>();

    /** The keys of failed writes. */
    private final Set<ByteBuffer> uncertain = new LinkedHashSet<>();

    private MirrorCheckpoint checkpoint;
    private long missedAt;
    private long failedAt;
    private long checkedAt;

    /** Whether a write has begun that is not known to have ended under the lock. */
    private boolean isWriteOpen;

    private volatile boolean hasCaughtUp;

    /** Ends a session without a problem to report. */
    private static final class SessionEndedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        SessionEndedException(String reason) {
            super(reason);
        }
    }

    private MirrorSession(
            MirrorGuard guard, String name, CheckpointStore checkpoints, Lock lock, MirrorProgress progress) {
        this.guard = guard;
        this.name = name;
        this.checkpoints = checkpoints;
        this.lock = lock;
        this.progress = progress;
        String sourceId = guard.check(name);
        BucketOptions options = present(fromSource(guard.source()::buckets).get(name));
        if (!guard.spare().buckets().containsKey(name)) {
            guard.spare().createBucket(name, options);
        }
        String spareId = present(guard.spare().bucketIds().get(name));
        this.source = fromSource(() -> MirroredBucket.open(guard.source(), name, options));
        this.spare = MirroredBucket.open(
                guard.spare(), name, present(guard.spare().buckets().get(name)));
        // An empty bucket may have been cleared, so a saved position does not describe it.
        boolean isEmpty = spare.isEmpty();
        this.checkpoint = checkpoints.claim(
                sourceId,
                spareId,
                guard.nextTurn(name, sourceId, spareId),
                !isEmpty && !guard.isOverwriteDue(name, sourceId, spareId));
        guard.onOverwriteBegun(name);
        // A handle stays bound to its bucket, so from here on no request can reach a namesake.
        if (!bucketsAreUnchanged()) {
            throw dropped();
        }
        // Looks again, because an earlier mirror may have written until the claim.
        if (isEmpty && spare.isEmpty()) {
            checkpoint = checkpoint.at("", false);
        }
        this.stream = fromSource(() -> subscribe(source));
        this.subscribedAt = System.nanoTime();
        this.checkedAt = subscribedAt;
        if (checkpoint.needsComparison()) {
            addMissed(key -> true);
        }
    }

    /**
     * Creates the spare's bucket if it is missing, takes over the checkpoint, and subscribes to the source.
     *
     * @throws MirrorRejectedException if the bucket must not be mirrored
     */
    public static MirrorSession open(
            MirrorGuard guard, String name, CheckpointStore checkpoints, Lock lock, MirrorProgress progress) {
        return new MirrorSession(guard, name, checkpoints, lock, progress);
    }

    private <T> T present(T propertyOfBucket) {
        if (propertyOfBucket == null) {
            throw dropped();
        }
        return propertyOfBucket;
    }

    private MirrorRejectedException dropped() {
        return new MirrorRejectedException("bucket '" + name + "' was dropped while its mirror was starting");
    }

    private <V> KeyEventStream<?, ?> subscribe(MirroredBucket<V> bucket) {
        Changes<ByteBuffer, V> changes = bucket.changes().fromBeginning();
        if (!checkpoint.token().isEmpty()) {
            try {
                changes = changes.after(checkpoint.token());
            } catch (IllegalArgumentException e) {
                LOG.warn("The mirror of bucket '{}' cannot use its checkpoint, and copies everything again", name);
                checkpoint = checkpoint.at("", true);
            }
        }
        return (KeyEventStream<?, ?>) changes.subscribe(event -> {
            if (event instanceof KeyEvent.Changed<ByteBuffer, V> changed) {
                buffer.add(bucket.copyOf(changed));
            } else if (event instanceof KeyEvent.Missed<ByteBuffer, V> gap) {
                buffer.addMissed(gap.concerns());
            } else if (event instanceof KeyEvent.Reached<ByteBuffer, V> reached) {
                buffer.addToken(reached.token());
            }
        });
    }

    /** Returns when the mirror is stopped, the lock is lost, or a bucket is dropped. Throws if the mirror is blocked. */
    public void run() {
        try {
            while (true) {
                buffer.awaitWork(IDLE_MILLIS);
                step();
            }
        } catch (SessionEndedException e) {
            LOG.debug("The session of the mirror of bucket '{}' has ended: {}", name, e.getMessage());
        } finally {
            close();
            reportOpenWrite();
        }
    }

    private void step() {
        requireActive();
        // The stream would retry silently, and the mirror would still report that it follows.
        stream.feed().latestDenial().ifPresent(denial -> {
            throw new MirrorSourceException(denial);
        });
        long now = System.nanoTime();
        long lag = stream.feed().lag().toNanos();
        ChangeBatch batch = buffer.take();
        boolean isCurrent = false;
        try {
            batch.missed().forEach(this::addMissed);
            write(batch.copies());
            // A partition's lag counts from the subscription until it has been current once.
            boolean isAwaited = !batch.waiters().isEmpty();
            boolean isLoaded = isAwaited || lag < now - subscribedAt;
            if (!missed.isEmpty()
                    && isLoaded
                    && (isAwaited || lag < CAUGHT_UP_NANOS || now - missedAt > MAX_COMPARISON_DELAY_NANOS)) {
                compareMissed();
            }
            if (batch.token().isPresent() || checkpoint.needsComparison() && missed.isEmpty()) {
                save(checkpoint.at(batch.token().orElse(checkpoint.token()), !missed.isEmpty()));
            }
            if (isAwaited) {
                requireUnchangedBuckets();
            }
            if (isLoaded && missed.isEmpty()) {
                progress.onCurrent(now - lag);
                progress.onSuccess();
                hasCaughtUp = true;
                isCurrent = true;
            }
        } finally {
            for (CompletableFuture<Boolean> waiter : batch.waiters()) {
                waiter.complete(isCurrent);
            }
        }
        if (now - checkedAt > CHECK_INTERVAL_NANOS) {
            checkedAt = now;
            requireUnchangedBuckets();
            compareUncertain(now);
        }
    }

    private void requireActive() {
        if (progress.isStopped()) {
            throw new SessionEndedException("the mirror was closed");
        } else if (!lock.isHeld()) {
            throw new SessionEndedException("the lock was lost");
        } else if (!stream.feed().isRunning()) {
            throw new SessionEndedException("the stream has ended");
        }
    }

    private boolean bucketsAreUnchanged() {
        return checkpoint.connects(
                fromSource(guard.source()::bucketIds).get(name),
                guard.spare().bucketIds().get(name));
    }

    private void requireUnchangedBuckets() {
        if (!retry(this::bucketsAreUnchanged)) {
            throw new SessionEndedException("a bucket was dropped");
        }
    }

    /** Repeats a request through an outage, for as long as the session lasts. */
    private <T> T retry(Supplier<T> request) {
        while (true) {
            requireActive();
            try {
                return request.get();
            } catch (WhorlException | MirrorSourceException e) {
                if (!MirrorFailures.isTransient(e)) {
                    if (bucketsAreUnchanged()) {
                        throw e;
                    }
                    throw new SessionEndedException("a bucket was dropped");
                }
                hasCaughtUp = false;
                progress.onFailure(e);
                progress.pause(RETRY_PAUSE);
            }
        }
    }

    // ---- writing

    private void write(List<KeyCopy> copies) {
        if (copies.isEmpty()) {
            return;
        }
        retry(() -> {
            isWriteOpen = true;
            try {
                spare.write(copies, stream.feed()::clusterMillis);
            } catch (WhorlException e) {
                copies.forEach(copy -> uncertain.add(copy.key()));
                failedAt = System.nanoTime();
                throw e;
            }
            isWriteOpen = !lock.isHeld();
            return copies;
        });
        progress.onWritten(copies);
        if (progress.failure().filter(MirrorFailures::isTransient).isPresent()) {
            progress.onSuccess();
        }
    }

    private void save(MirrorCheckpoint next) {
        if (!retry(() -> checkpoints.save(next))) {
            throw new SessionEndedException("another mirror has taken or reset the checkpoint");
        }
        checkpoint = next;
    }

    /** Case 3. During an outage of the spare this waits, because no session could start before its end anyway. */
    private void reportOpenWrite() {
        while (isWriteOpen && !lock.isHeld()) {
            try {
                if (checkpoints
                        .read()
                        .filter(stored -> !stored.owner().equals(checkpoint.owner()))
                        .isPresent()) {
                    LOG.warn("Another mirror took over bucket '{}' during a write, so it is copied again", name);
                    checkpoints.reset(checkpoint);
                }
                return;
            } catch (WhorlException e) {
                progress.onFailure(e);
                if (!MirrorFailures.isTransient(e) || !progress.pause(RETRY_PAUSE)) {
                    return;
                }
            }
        }
    }

    // ---- comparing

    private void addMissed(Predicate<ByteBuffer> concerns) {
        if (missed.isEmpty()) {
            missedAt = System.nanoTime();
        }
        ChangeBuffer.addBounded(missed, concerns);
    }

    /** Case 1. */
    private void compareMissed() {
        requireUnchangedBuckets();
        Optional<String> next = Optional.empty();
        do {
            Scan<ByteBuffer, ?> remaining = next.isPresent() ? spare.scan().after(next.get()) : spare.scan();
            KeyPage<ByteBuffer> page = retry(remaining::keyPage);
            List<ByteBuffer> concerned = page.keys().stream()
                    .filter(key -> missed.stream().anyMatch(concerns -> concerns.test(key)))
                    .toList();
            for (int from = 0; from < concerned.size(); from += KEYS_PER_COMPARISON) {
                List<ByteBuffer> keys = concerned.subList(from, Math.min(concerned.size(), from + KEYS_PER_COMPARISON));
                repair(keys, retry(() -> spare.readFromReachable(keys)));
            }
            next = page.next();
        } while (next.isPresent());
        missed.clear();
    }

    /** Case 2. The delay lets requests that were still on their way arrive. */
    private void compareUncertain(long now) {
        if (uncertain.size() > MAX_UNCERTAIN_KEYS) {
            checkpoints.reset(checkpoint);
            throw new SessionEndedException("too many writes have failed to compare them one by one");
        }
        while (!uncertain.isEmpty() && now - failedAt > CHECK_INTERVAL_NANOS) {
            List<ByteBuffer> keys =
                    uncertain.stream().limit(KEYS_PER_COMPARISON).toList();
            List<KeyCopy> actual;
            try {
                actual = spare.readFromAll(keys);
            } catch (WhorlException e) {
                LOG.debug("Failed writes to bucket '{}' cannot be checked yet: {}", name, e.getMessage());
                return;
            }
            keys.forEach(uncertain::remove);
            repair(keys, actual);
        }
    }

    /** Writes those keys whose values in the spare differ from the source's. */
    private void repair(List<ByteBuffer> keys, List<KeyCopy> actual) {
        List<KeyCopy> expected = retry(() -> fromSource(() -> source.readFromReachable(keys)));
        List<KeyCopy> differing = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            if (!expected.get(i).hasSameValues(actual.get(i))) {
                differing.add(expected.get(i));
            }
        }
        write(differing);
    }

    // ---- for other threads

    /** Returns true if the spare has been current since this session began, and since its last failure. */
    public boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    /**
     * Waits until the spare has what the source has now.
     *
     * @param deadline in the time of {@link System#nanoTime}
     * @return false if the deadline has passed, or the session has ended
     */
    public boolean awaitCurrent(long deadline) throws InterruptedException {
        try {
            stream.feed().awaitCurrent(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
            CompletableFuture<Boolean> written = new CompletableFuture<>();
            stream.afterPendingEvents(() -> buffer.addWaiter(written));
            // A stream that ends does not run the task.
            while (stream.feed().isRunning() && deadline - System.nanoTime() > 0) {
                try {
                    return written.get(IDLE_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException | ExecutionException e) {
                    LOG.trace("The mirror of bucket '{}' is still writing", name);
                }
            }
            return false;
        } catch (RequestInterruptedException e) {
            throw e;
        } catch (WhorlException e) {
            return false;
        }
    }

    @Override
    public void close() {
        stream.close();
        buffer.close();
    }
}
