package io.whorl.core.message;

import io.whorl.core.ring.NodeId;

/**
 * A received message, with its origin and arrival time.
 *
 * @param source the sender and the arrival time, which all messages that arrived together share
 * @param envelope the message with its headers
 */
public record Delivery(DeliverySource source, Envelope envelope) {

    /**
     * Where messages came from, and when.
     *
     * @param from the sender
     * @param incarnation the sender's incarnation
     * @param receivedNanos the arrival time, on this node's monotonic clock
     */
    public record DeliverySource(NodeId from, long incarnation, long receivedNanos) {}

    /** Returns the sender. */
    public NodeId from() {
        return source.from;
    }

    /** Returns the sender's incarnation. A response is addressed to this incarnation only. */
    public long incarnation() {
        return source.incarnation;
    }

    /** Returns the arrival time, on this node's monotonic clock. */
    public long receivedNanos() {
        return source.receivedNanos;
    }

    /** Returns the newest epoch that the sender knew when it sent the message. */
    public long epoch() {
        return envelope.epoch();
    }

    /** Returns the newest freeze that the sender had reported on at that time; see {@link Envelope}. */
    public long asOf() {
        return envelope.asOf();
    }

    /** For a message that {@linkplain Envelope#asksToWrite asks to write}, returns the instant by which the write must begin. */
    public long beginBy() {
        return envelope.instant();
    }

    public Message message() {
        return envelope.message();
    }

    /** Returns a delivery with the same origin and arrival time, and the given message. */
    public Delivery withMessage(Message other) {
        return other == message() ? this : new Delivery(source, envelope.withMessage(other));
    }

    /** Returns true if the request's timeout has elapsed, so that the requester has stopped waiting for a response. */
    public boolean isExpired(long now) {
        long timeout = message().timeoutNanos();
        return timeout > 0 && now - receivedNanos() >= timeout;
    }
}
