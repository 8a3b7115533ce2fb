package io.whorl.core.coordinate;

import io.whorl.core.message.CrossZoneMessage.CrossZoneForward;
import io.whorl.core.message.CrossZoneMessage.ZoneRead;
import io.whorl.core.message.Delivery;
import io.whorl.core.ring.NodeId;

/**
 * The node in another zone that has forwarded a write, and counts the acknowledgements of the replica nodes itself.
 *
 * @param request the number of its forward
 * @param read the responses that it has collected in its own zone; null if there are none
 * @param countsUntilNanos the time on this node's lane by which the origin has stopped counting
 */
public record ForwardOrigin(NodeId node, long incarnation, long request, ZoneRead read, long countsUntilNanos) {
    private static final long MAX_COUNTING_NANOS = 1_000_000_000L;

    /** Returns the sender of a forward that has arrived. */
    public static ForwardOrigin of(Delivery delivery, CrossZoneForward forward) {
        long until = delivery.receivedNanos() + countingNanos(forward.timeoutNanos());
        return new ForwardOrigin(delivery.from(), delivery.incarnation(), forward.request(), forward.read(), until);
    }

    /** Returns for how long the sender of a forward with this timeout counts acknowledgements. */
    public static long countingNanos(long timeoutNanos) {
        return Math.min(timeoutNanos / 2, MAX_COUNTING_NANOS);
    }
}
