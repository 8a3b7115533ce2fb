package io.whorl.core.membership.agreement;

import io.whorl.core.message.AgreementMessage.ProposalAccepted;
import io.whorl.core.message.AgreementMessage.Propose;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.consensus.Ballot;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the safety of Paxos against all messages ever sent. A ballot proposes one state, a majority of an epoch's
 * voters accepts at most one state, and no node announces any other state for that epoch.
 */
final class AgreementCheck {
    private record Attempt(long epoch, Ballot ballot) {}

    private AgreementCheck() {}

    /** Returns a description of the first violation, or empty if there is none. */
    static Optional<String> violation(ClusterState initial, List<AgreementModelNode.Packet> sent) {
        Map<Attempt, ClusterState> proposed = new HashMap<>();
        Map<Attempt, Set<NodeId>> acceptances = new HashMap<>();
        Map<Long, ClusterState> known = new HashMap<>();
        known.put(initial.epoch(), initial);
        for (AgreementModelNode.Packet packet : sent) {
            if (packet.message() instanceof Propose propose) {
                Attempt attempt = new Attempt(propose.epoch(), propose.ballot());
                ClusterState other = proposed.put(attempt, propose.state());
                if (other != null && !other.equals(propose.state())) {
                    return Optional.of("two states were proposed in " + attempt);
                }
            } else if (packet.message() instanceof ProposalAccepted acceptance) {
                acceptances
                        .computeIfAbsent(new Attempt(acceptance.epoch(), acceptance.ballot()), any -> new HashSet<>())
                        .add(packet.from());
            } else if (packet.message() instanceof ClusterMessage.StateUpdate announcement) {
                ClusterState other = known.put(announcement.state().epoch(), announcement.state());
                if (other != null && !other.equals(announcement.state())) {
                    return Optional.of("two states were announced for epoch "
                            + announcement.state().epoch());
                }
            }
        }
        return chosen(known, proposed, acceptances);
    }

    private static Optional<String> chosen(
            Map<Long, ClusterState> known, Map<Attempt, ClusterState> proposed, Map<Attempt, Set<NodeId>> acceptances) {
        Map<Long, ClusterState> chosen = new HashMap<>(known);
        for (Map.Entry<Attempt, Set<NodeId>> entry : acceptances.entrySet()) {
            long epoch = entry.getKey().epoch();
            ClusterState before = known.get(epoch - 1);
            long votes =
                    entry.getValue().stream().filter(before.voters()::contains).count();
            if (votes > before.voters().size() / 2) {
                ClusterState other = chosen.put(epoch, proposed.get(entry.getKey()));
                if (other != null && !other.equals(proposed.get(entry.getKey()))) {
                    return Optional.of("two states were chosen for epoch " + epoch);
                }
            }
        }
        return Optional.empty();
    }
}
