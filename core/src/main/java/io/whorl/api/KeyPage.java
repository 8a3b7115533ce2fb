package io.whorl.api;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * One page of the keys of a {@link Scan}, without their values. A page can be empty even though more pages follow.
 *
 * @param keys the keys, in scan order; unmodifiable
 * @param next the token to pass to {@link Scan#after} for the next page, like {@link Page#next}; empty on the last page
 * @param <K> the type of the keys
 */
public record KeyPage<K>(List<K> keys, Optional<String> next) {
    /** Copies the list. */
    public KeyPage {
        keys = List.copyOf(keys);
        Objects.requireNonNull(next, "next");
    }
}
