package io.whorl.core.membership.agreement;

import io.whorl.core.message.consensus.Acceptance;
import io.whorl.core.message.consensus.Ballot;
import io.whorl.core.ring.state.ClusterState;
import java.util.Optional;

/**
 * The Paxos acceptor state of one voter for one epoch. Immutable.
 *
 * <p>The accepted ballot is never higher than the promised ballot, because accepting a ballot also promises it.
 *
 * @param epoch the epoch being decided
 * @param promised the highest ballot promised; empty if none
 * @param accepted the highest-ballot proposal accepted; empty if none
 */
public record Acceptor(long epoch, Optional<Ballot> promised, Optional<Acceptance> accepted) {

    /**
     * Checks that the components are consistent.
     *
     * @throws IllegalArgumentException if the accepted state belongs to another epoch, or its ballot is higher than the
     *     promised one
     */
    public Acceptor {
        if (accepted.isPresent()) {
            boolean withinPromise = promised.isPresent()
                    && promised.get().compareTo(accepted.get().ballot()) >= 0;
            if (!withinPromise || accepted.get().state().epoch() != epoch) {
                throw new IllegalArgumentException("the promised ballot for epoch " + epoch + " is " + promised
                        + ", but a state of epoch "
                        + accepted.get().state().epoch() + " was accepted in ballot "
                        + accepted.get().ballot());
            }
        }
    }

    /** Returns an acceptor that has neither promised nor accepted anything. */
    static Acceptor of(long epoch) {
        return new Acceptor(epoch, Optional.empty(), Optional.empty());
    }

    /** Returns true if this acceptor has promised a higher ballot than the given one. */
    boolean hasPromisedHigher(Ballot ballot) {
        return promised.isPresent() && promised.get().compareTo(ballot) > 0;
    }

    /** Returns the state after promising a ballot, which must not be lower than the promised one. */
    Acceptor promise(Ballot ballot) {
        return new Acceptor(epoch, Optional.of(ballot), accepted);
    }

    /** Returns the state after accepting a proposal, whose ballot must not be lower than the promised one. */
    Acceptor accept(Ballot ballot, ClusterState state) {
        return new Acceptor(epoch, Optional.of(ballot), Optional.of(new Acceptance(ballot, state)));
    }
}
