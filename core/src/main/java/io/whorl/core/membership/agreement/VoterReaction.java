package io.whorl.core.membership.agreement;

import io.whorl.core.message.ClusterMessage;

/** A voter's reaction to a request. The package description lists what the caller must do with it. */
public sealed interface VoterReaction {

    /** The voter does not reply. */
    record NoReply() implements VoterReaction {}

    /** The voter replies immediately, because the reply depends on no new state. */
    record SendReply(ClusterMessage message) implements VoterReaction {}

    /**
     * The voter stores its acceptor state, and replies once that state is durable.
     *
     * @param acceptor the state to store. It may equal the previously stored state, which is not necessarily durable yet.
     * @param message the reply, which must not be sent before the sync
     */
    record StoreAndReply(Acceptor acceptor, ClusterMessage message) implements VoterReaction {}
}
