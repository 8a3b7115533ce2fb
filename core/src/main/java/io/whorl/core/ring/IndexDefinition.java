package io.whorl.core.ring;

import io.whorl.api.IndexField;
import java.util.Objects;

/**
 * An index of a bucket, as stored in the cluster state.
 *
 * @param number the epoch that created the index. An index that is dropped and created again gets a new number, so the
 *     entries that a replica still has of the old one are never used
 */
public record IndexDefinition(long number, IndexField<?> field) {
    /** @throws IllegalArgumentException if the number is below 1 */
    public IndexDefinition {
        Objects.requireNonNull(field, "field");
        if (number < 1) {
            throw new IllegalArgumentException("an index number is an epoch and must be at least 1, but was " + number);
        }
    }
}
