package io.whorl.backup.mirror;

import io.whorl.internal.platform.Platform;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the sessions of one bucket share with the application's threads: counts, lag, the current failure, and the
 * request to stop. Only the bucket's thread reports; any thread may read.
 */
public final class MirrorProgress {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorProgress.class);

    private final Platform platform;
    private final String bucket;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong removed = new AtomicLong();

    /** The spare has every change from before this {@link Platform#nanoTime}, or the mirror started then. */
    private volatile long currentAsOf;

    private volatile RuntimeException failure;
    private volatile long failedAt;

    public MirrorProgress(Platform platform, String bucket) {
        this.platform = platform;
        this.bucket = bucket;
        this.currentAsOf = platform.nanoTime();
    }

    void onWritten(List<KeyCopy> copies) {
        long deletes = copies.stream().filter(KeyCopy::isAbsent).count();
        removed.addAndGet(deletes);
        written.addAndGet(copies.size() - deletes);
    }

    void onCurrent(long asOfNanos) {
        if (asOfNanos - currentAsOf > 0) {
            currentAsOf = asOfNanos;
        }
    }

    /** Records a failure. Of a series of failures, only the first is logged, and any that needs other action. */
    public void onFailure(RuntimeException thrown) {
        RuntimeException previous = failure;
        failure = thrown;
        failedAt = platform.nanoTime();
        String problem = MirrorFailures.describe(thrown);
        if (MirrorFailures.isTransient(thrown)) {
            if (previous == null) {
                LOG.warn("The mirror of bucket '{}' is retrying: {}", bucket, problem);
            }
        } else if (previous == null
                || MirrorFailures.isTransient(previous)
                || previous.getClass() != thrown.getClass()) {
            if (MirrorFailures.isExpected(thrown)) {
                LOG.error("The mirror of bucket '{}' is blocked: {}", bucket, problem);
            } else {
                LOG.error("The mirror of bucket '{}' has failed", bucket, thrown);
            }
        }
    }

    /** Ends a series of failures. */
    public void onSuccess() {
        if (failure != null) {
            failure = null;
            LOG.info("The mirror of bucket '{}' continues", bucket);
        }
    }

    public Optional<RuntimeException> failure() {
        return Optional.ofNullable(failure);
    }

    /** Returns true if the current failure has occurred, or was confirmed, after this {@link Platform#nanoTime}. */
    public boolean hasFailedSince(long nanos) {
        return failure != null && failedAt - nanos > 0;
    }

    public Duration lag() {
        long asOf = currentAsOf;
        return Duration.ofNanos(platform.nanoTime() - asOf);
    }

    public long written() {
        return written.get();
    }

    public long removed() {
        return removed.get();
    }

    /** Asks the bucket's thread to stop. The thread is not interrupted, because that would abandon writes in flight. */
    public void stop() {
        stopped.complete(null);
    }

    public boolean isStopped() {
        return stopped.isDone();
    }

    /** Waits, and returns false as soon as the mirror should stop. An interrupt stops it too. */
    public boolean pause(Duration time) {
        try {
            return !platform.await(stopped, time.toNanos());
        } catch (InterruptedException e) {
            stop();
            return false;
        }
    }
}
