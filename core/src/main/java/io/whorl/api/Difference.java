package io.whorl.api;

import java.util.Objects;
import java.util.Optional;

/**
 * A change of one key in a {@link View}.
 *
 * @param key the key
 * @param before the earlier value; empty if the key was absent
 * @param after the present value; empty if the key was deleted or has expired
 * @param expired whether the key is absent because its value has expired
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public record Difference<K, V>(K key, Optional<V> before, Optional<V> after, boolean expired) {
    /** Rejects null components. */
    public Difference {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(before, "before");
        Objects.requireNonNull(after, "after");
    }
}
