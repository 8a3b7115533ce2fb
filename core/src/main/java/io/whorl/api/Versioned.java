package io.whorl.api;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The values of a key, with a causal context that covers them. After concurrent writes a key has more than one value;
 * these are called siblings. Immutable.
 *
 * @param <V> the type of the values
 */
public interface Versioned<V> {

    /** Returns the values, latest first. The list is empty if the key is absent. */
    List<V> values();

    /**
     * Returns the one value that {@link Bucket#get} would return: the latest, or what the resolver of the bucket's handle
     * makes of siblings. Empty if the key is absent.
     */
    default Optional<V> resolved() {
        return values().stream().findFirst();
    }

    /** Returns the context to pass to the write that replaces these values. An absent key has a context too. */
    CausalContext context();

    /** Returns when the last of the values expires, or empty if the key is absent or has a value that never expires. */
    default Optional<Instant> expiry() {
        return Optional.empty();
    }

    /** Returns when each of the {@link #values} expires, in their order. An element is empty for "never". */
    default List<Optional<Instant>> expiries() {
        return Collections.nCopies(values().size(), expiry());
    }

    /** Returns true if the key has no value. */
    default boolean isAbsent() {
        return values().isEmpty();
    }

    /** Returns true if concurrent writes left more than one value. */
    default boolean hasSiblings() {
        return values().size() > 1;
    }
}
