package io.whorl.core.message;

import io.whorl.core.message.consensus.Acceptance;
import io.whorl.core.message.consensus.Ballot;
import io.whorl.core.ring.state.ClusterState;
import java.util.Optional;

/**
 * The messages with which voters agree on the cluster state of an epoch. The protocol is single-decree Paxos, with one
 * decree per epoch. {@code epoch} is the epoch being decided; the voters of the previous epoch decide it.
 */
public sealed interface AgreementMessage extends ClusterMessage {

    /** Returns the epoch being decided. */
    long epoch();

    /** Returns the ballot that this message belongs to. */
    Ballot ballot();

    /** Asks a voter to promise that it will accept no lower ballot (phase 1a). */
    record Prepare(long epoch, Ballot ballot) implements AgreementMessage {}

    /**
     * The response to {@link Prepare}: the voter has stored its promise durably, and reports what it has accepted so
     * far (phase 1b).
     */
    record Promise(long epoch, Ballot ballot, Optional<Acceptance> accepted) implements AgreementMessage {}

    /** Asks a voter to accept this state for the epoch (phase 2a). */
    record Propose(Ballot ballot, ClusterState state) implements AgreementMessage {
        @Override
        public long epoch() {
            return state.epoch();
        }
    }

    /** The response to {@link Propose}: the voter has stored its acceptance durably (phase 2b). */
    record ProposalAccepted(long epoch, Ballot ballot) implements AgreementMessage {}

    /** Rejects a {@link Prepare} or a {@link Propose}, because the voter has promised a higher ballot. */
    record BallotRejected(long epoch, Ballot ballot, Ballot promised) implements AgreementMessage {}
}
