package io.whorl.api;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** Validates the quorum and the timeout for both {@link ReadOptions} and {@link WriteOptions}. */
final class RequestOptionBounds {
    private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

    private RequestOptionBounds() {}

    static void check(OptionalInt quorum, Optional<Duration> timeout) {
        if (quorum.isPresent() && quorum.getAsInt() < 1) {
            throw new IllegalArgumentException("a quorum must be at least 1, was " + quorum.getAsInt());
        }
        if (timeout.isPresent()
                && (timeout.get().isNegative()
                        || timeout.get().isZero()
                        || timeout.get().compareTo(MAX_TIMEOUT) > 0)) {
            throw new IllegalArgumentException("a timeout must be positive and at most " + DurationText.of(MAX_TIMEOUT)
                    + ", was " + DurationText.of(timeout.get()));
        }
    }

    static void checkLocal(boolean isLocal, OptionalInt quorum) {
        if (isLocal && quorum.isPresent()) {
            throw new IllegalArgumentException(
                    "a local quorum is always a majority of the zone's replicas, but the quorum was "
                            + quorum.getAsInt());
        }
    }
}
