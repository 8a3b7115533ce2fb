package io.whorl.testkit.simulation.world;

import io.whorl.core.message.Message;
import java.util.function.BiPredicate;

/**
 * The network's current fault rates. They are zero at the start and after healing; in between, the fault injector sets
 * them.
 */
public final class NetworkConditions {
    static final long DEFAULT_MAX_BYTES_IN_FLIGHT = 16L << 20;
    private static final BiPredicate<SimulatedHost, Message> NO_MESSAGE = (to, message) -> false;

    /** The probability that a message is lost. */
    public double loss;
    /** Selects messages, by receiver and content, that are always lost. Only scripted schedules set it. */
    public BiPredicate<SimulatedHost, Message> lostMessages = NO_MESSAGE;
    /** The probability that a duplicate of a message arrives soon. */
    public double duplicate;
    /** The probability that a duplicate of a message arrives much later. */
    public double lateDuplicate;
    /** The probability that a message is delivered out of order. */
    public double reorder;
    /**
     * The probability that a message is delayed far longer than usual. {@link #delayMean} is the mean delay in
     * nanoseconds.
     */
    public double delay;

    public long delayMean;
    /** The probability that a connection breaks right after it has delivered a message. */
    public double breakAfterDelivery;
    /** A link rejects messages while more than this many bytes are in flight. */
    public long maxBytesInFlight = DEFAULT_MAX_BYTES_IN_FLIGHT;
    /** The time that a link needs for each call of a client. Further calls wait, as they would in a socket. */
    public long clientCallNanos;

    void reset() {
        clientCallNanos = 0;
        loss = 0;
        lostMessages = NO_MESSAGE;
        duplicate = 0;
        lateDuplicate = 0;
        reorder = 0;
        delay = 0;
        breakAfterDelivery = 0;
        maxBytesInFlight = DEFAULT_MAX_BYTES_IN_FLIGHT;
    }
}
