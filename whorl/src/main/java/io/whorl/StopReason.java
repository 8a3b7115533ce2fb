package io.whorl;

import java.util.Objects;
import java.util.Optional;

/**
 * Why a node has stopped.
 *
 * @param kind the category of the reason
 * @param message a description for operators
 * @param cause the exception that stopped the node, if any
 */
public record StopReason(Kind kind, String message, Optional<Throwable> cause) {

    /** Rejects null components. */
    public StopReason {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(message, "message");
        Objects.requireNonNull(cause, "cause");
    }

    /** The ways in which a node can stop. */
    public enum Kind {
        /** The application closed the node. */
        CLOSED,
        /** The node transferred all of its data and left the cluster. Only an ephemeral node can use its directory again. */
        LEFT,
        /** The node was removed from the cluster as permanently lost. Only an ephemeral node can use its directory again. */
        REMOVED,
        /** The node could not join or bootstrap a cluster. */
        START_FAILED,
        /**
         * The node hit an I/O error or a broken invariant, and stopped itself instead of continuing to serve. An ephemeral node also
         * reports this if it was closed, and could not hand over what may be the last copy of some data.
         */
        FAILED
    }
}
