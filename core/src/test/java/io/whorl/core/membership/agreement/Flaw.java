package io.whorl.core.membership.agreement;

import io.whorl.core.ring.state.ClusterState;

/** A bug that a model node can have. The search must find the violation that each bug causes. */
enum Flaw {
    /** The node is correct. */
    NONE,
    /** A promise is kept only in memory. */
    PROMISE_NOT_STORED,
    /** Replies are sent before the acceptor state is durable. */
    ANSWERED_BEFORE_SYNC,
    /**
     * A proposer sends a ballot before it has durably promised it to itself, so it may reuse the ballot after a crash.
     */
    PREPARED_BEFORE_OWN_PROMISE,
    /** A proposer proposes its own state although a promise reported an accepted one. */
    OWN_STATE_PROPOSED,
    /** A quorum is one voter short of a majority. */
    MINORITY,
    /** The acceptor state is deleted from disk before the newer cluster state is stored. */
    FORGOTTEN_BEFORE_KNOWN;

    Proposal proposal(Proposal proposal) {
        return this == MINORITY
                ? new Proposal(
                        proposal.ballot(),
                        proposal.ownState(),
                        proposal.voters(),
                        proposal.majority() - 1,
                        proposal.phase(),
                        proposal.responded(),
                        proposal.accepted())
                : proposal;
    }

    ClusterState value(Proposal proposal) {
        return this == OWN_STATE_PROPOSED ? proposal.ownState() : proposal.value();
    }
}
