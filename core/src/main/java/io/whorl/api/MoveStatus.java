package io.whorl.api;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * One node's view of a slot move that is in progress. Immutable.
 *
 * @param partition the partition that the slot belongs to
 * @param kind what happens to the slot
 * @param from the current or former owner; empty if the slot is being added
 * @param to the future owner; empty if the slot is being removed
 * @param local whether the queried node executes the move. Only then are the remaining components known
 * @param keys the number of keys received so far by streaming
 * @param bytes the approximate size of the records received so far
 * @param bytesPerSecond the average transfer rate
 * @param left the time remaining at that rate, estimated from the number of missing events; empty while unknown
 */
public record MoveStatus(
        int partition,
        MoveKind kind,
        Optional<String> from,
        Optional<String> to,
        boolean local,
        long keys,
        long bytes,
        long bytesPerSecond,
        Optional<Duration> left) {

    /** Rejects null components. */
    public MoveStatus {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(from, "from");
        Objects.requireNonNull(to, "to");
        Objects.requireNonNull(left, "left");
    }

    /** Returns a one-line description for a log. */
    @Override
    public String toString() {
        return "partition " + partition + ": " + kind
                + from.map(node -> " from " + node).orElse("")
                + to.map(node -> " to " + node).orElse("")
                + (local ? ", " + Plural.of(keys, "key") + ", " + bytes + " bytes, " + bytesPerSecond + " bytes/s" : "")
                + left.map(time -> ", " + time.toSeconds() + " s left").orElse("");
    }
}
