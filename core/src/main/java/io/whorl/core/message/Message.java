package io.whorl.core.message;

import io.whorl.core.message.value.Urgency;
import io.whorl.core.version.DotSet;
import java.util.function.UnaryOperator;

/**
 * A message from one node to another. A message itself declares what the code on its path needs to know about it: its
 * size, its urgency and its dots.
 *
 * <p>Actor retirement is only safe if it sees every dot that a node receives. A message with a dot set must therefore
 * override {@link #mapDots}, and one with a record also {@link #namedDots}. {@code MessageDotsTest} checks every kind.
 */
public sealed interface Message
        permits ReplicaMessage,
                RegisterMessage,
                RepairMessage,
                MoveMessage,
                ClusterMessage,
                ClientMessage,
                PeerRequest,
                PeerResponse {

    /** Returns the request id, which the response echoes, or 0 if the message has none. */
    default long request() {
        return 0;
    }

    /**
     * Returns the requester's remaining time when it sent the message, or 0 if no caller is waiting or the message has
     * no timeout.
     */
    default long timeoutNanos() {
        return 0;
    }

    /**
     * Returns the approximate memory that the message occupies while it is queued, in bytes. Values dominate the
     * estimate.
     */
    default long bytes() {
        return MessageSizes.MESSAGE;
    }

    /** Returns the priority of the message when the receiver is overloaded. */
    default Urgency urgency() {
        return Urgency.CALLER;
    }

    /**
     * Returns a message of the same class in which every dot set, including the contexts of records, is replaced by the
     * mapper's result. A message without dot sets returns itself.
     */
    default Message mapDots(UnaryOperator<DotSet> mapper) {
        return this;
    }

    /**
     * Returns the dots of the records that this message delivers, and whether the receiver stores those records. A
     * message that delivers no record returns {@link NamedDots#NONE}.
     */
    default NamedDots namedDots() {
        return NamedDots.NONE;
    }

    /**
     * Returns the number of the newest actor retirement that a dot set in this message refers to, or 0 if none does.
     * The messages of puts and gets override this method to avoid the copy that {@link #mapDots} makes.
     */
    default long newestRetirement() {
        return DotMapping.newestRetirement(this);
    }
}
