package io.whorl.bucket4j;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.remote.Request;
import io.whorl.BucketOperations;
import io.whorl.internal.handle.ExpiringCompute.ExpiringFunction;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Applies a command of Bucket4j to a stored state. After a conflict it is applied again, and the last result counts. */
final class CommandExecution<T> implements ExpiringFunction<byte[]> {
    /** The margin lets Bucket4j read a state that it has just created full, and covers differences between clocks. */
    private static final ExpirationAfterWriteStrategy WHEN_FULL =
            ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax(Duration.ofSeconds(10));

    private static final long MAX_TIME_TO_LIVE_MILLIS = TimeUnit.DAYS.toMillis(36_500);

    private final BucketOperations whorl;
    private final Request<T> request;
    private CommandResult<T> result;
    private long timeToLiveMillis;

    CommandExecution(BucketOperations whorl, Request<T> request) {
        this.whorl = whorl;
        this.request = request;
    }

    /** Returns its argument if the command changes nothing, so that a rejected request costs no write. */
    @Override
    public Optional<byte[]> apply(Optional<byte[]> stored) {
        Long clientTime = request.getClientSideTime();
        long now = clientTime != null
                ? clientTime
                : TimeUnit.MILLISECONDS.toNanos(whorl.clusterTime().toEpochMilli());
        MutableBucketEntry entry = new MutableBucketEntry(stored.orElse(null));
        result = request.getCommand().execute(entry, now);
        if (!entry.isStateModified()) {
            return stored;
        }
        ExpirationAfterWriteStrategy expiry =
                Objects.requireNonNullElseGet(request.getExpirationStrategy(), () -> defaultExpiry(entry.get()));
        timeToLiveMillis = expiry.calculateTimeToLiveMillis(entry.get(), now);
        return Optional.of(entry.getStateBytes(request.getBackwardCompatibilityVersion()));
    }

    /** A state may expire only if a new one would have the same tokens. */
    private static ExpirationAfterWriteStrategy defaultExpiry(RemoteBucketState state) {
        for (Bandwidth limit : state.getConfiguration().getBandwidths()) {
            if (state.getAvailableTokens() > limit.getCapacity()
                    || limit.getInitialTokens() != limit.getCapacity()
                    || limit.isUseAdaptiveInitialTokens()) {
                return ExpirationAfterWriteStrategy.none();
            }
        }
        return WHEN_FULL;
    }

    /** Bucket4j gives a negative time for a state that never expires. */
    @Override
    public Optional<Duration> timeToLive() {
        return timeToLiveMillis < 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(Math.max(1, Math.min(timeToLiveMillis, MAX_TIME_TO_LIVE_MILLIS))));
    }

    CommandResult<T> result() {
        return result;
    }
}
