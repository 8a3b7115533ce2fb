package io.whorl.core.ring.placement;

import java.util.List;
import java.util.Objects;

/**
 * A partition whose primaries are spread unevenly over the zones.
 *
 * @param partition the partition, from 0
 * @param repeated the zones that contain too many of its primaries, in alphabetical order; {@code ""} represents
 *     the members without a zone
 */
public record ZoneSpreadViolation(int partition, List<String> repeated) {
    /** Makes an immutable copy of the list. */
    public ZoneSpreadViolation {
        repeated = List.copyOf(Objects.requireNonNull(repeated, "repeated"));
    }
}
