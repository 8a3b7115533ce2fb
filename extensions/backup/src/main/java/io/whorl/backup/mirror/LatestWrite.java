package io.whorl.backup.mirror;

import io.whorl.api.Versioned;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.internal.bucket.FetchedValues;
import java.util.Optional;

/**
 * Identifies the newest value of a key.
 *
 * @param dot empty if the key is absent, or if the value was read after its actor was retired
 * @param timestamp the value's hybrid timestamp; 0 if the key is absent
 */
record LatestWrite(Optional<Dot> dot, long timestamp) {
    static final LatestWrite NONE = new LatestWrite(Optional.empty(), 0);

    static LatestWrite of(Versioned<?> state) {
        FetchedValues<?> fetched = (FetchedValues<?>) state;
        return new LatestWrite(Optional.ofNullable(fetched.latestDot()), fetched.latestTimestamp());
    }

    /**
     * Returns true unless a history lacks this write. A retirement mark covers lost writes too, so it counts only for a write
     * that is known to have survived its retirement.
     */
    boolean isListedIn(DotSet history) {
        return dot.map(written -> history.onlyOf(written.actor()).contains(written))
                .orElse(timestamp == 0 || history.retiredThrough() != 0);
    }
}
