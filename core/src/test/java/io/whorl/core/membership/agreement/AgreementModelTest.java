package io.whorl.core.membership.agreement;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Model-checks that a small cluster never agrees on two states for one epoch (promise P8). */
@Tag("slow")
class AgreementModelTest {
    private static final int STEPS_PER_CRASH = 15;
    private static final int MAX_STATES = 2_000_000;

    @Test
    void no_order_of_messages_losses_syncs_and_crashes_gives_an_epoch_two_states() {
        SearchResult result = search(new AgreementModel(threeVoters(List.of(1, 1, 0), 1), Flaw.NONE), MAX_STATES);

        assertThat(result.violation()).isEmpty();
        assertThat(result.complete()).as("all states were visited: %s", result).isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            value = Flaw.class,
            names = {"NONE", "FORGOTTEN_BEFORE_KNOWN"},
            mode = EnumSource.Mode.EXCLUDE)
    void the_search_detects_a_flawed_node(Flaw flaw) {
        AgreementModel.SearchScope scope = flaw == Flaw.PREPARED_BEFORE_OWN_PROMISE
                ? threeVoters(List.of(2, 1, 0), 0)
                : threeVoters(List.of(1, 1, 0), 0);
        SearchResult result = search(new AgreementModel(scope, flaw), MAX_STATES);

        assertThat(result.violation()).as("%s", result).isPresent();
    }

    /** Extends the search to rejections, announced decisions, and a second epoch with different voters. */
    @Test
    void no_random_walk_over_two_epochs_gives_an_epoch_two_states() {
        WalkResult result = walk(Flaw.NONE, 400);

        assertThat(result.violation()).isEmpty();
        assertThat(result.secondEpochs()).as("%s", result).isGreaterThan(10);
    }

    @Test
    void random_walks_detect_a_node_that_deletes_its_acceptance_too_early() {
        assertThat(walk(Flaw.FORGOTTEN_BEFORE_KNOWN, 10_000).violation()).isPresent();
    }

    private record WalkResult(Optional<String> violation, int walks, int secondEpochs) {}

    private static WalkResult walk(Flaw flaw, int maxWalks) {
        int secondEpochs = 0;
        for (int walks = 0; walks < maxWalks; walks++) {
            AgreementModel model = new AgreementModel(changingVoters(), flaw);
            StateSet checked = new StateSet();
            SplittableRandom random = new SplittableRandom(walks);
            long[] state = model.initialState();
            for (int step = 0; step < 200; step++) {
                List<long[]> next = new ArrayList<>();
                long[] current = state;
                if (random.nextInt(STEPS_PER_CRASH) == 0) {
                    model.crashes(current, next::add);
                } else {
                    model.steps(current, successor -> {
                        if (!Arrays.equals(successor, current)) {
                            next.add(successor);
                        }
                    });
                }
                if (next.isEmpty()) {
                    break;
                }
                state = next.get(random.nextInt(next.size()));
                if (checked.add(model.sentWords(state))) {
                    Optional<String> violation =
                            AgreementCheck.violation(model.scope().initialState(), model.sent(state));
                    if (violation.isPresent()) {
                        return new WalkResult(violation, walks, secondEpochs);
                    }
                }
            }
            secondEpochs += model.sent(state).stream().anyMatch(AgreementModelTest::announcesSecondDecision) ? 1 : 0;
        }
        return new WalkResult(Optional.empty(), maxWalks, secondEpochs);
    }

    private static boolean announcesSecondDecision(AgreementModelNode.Packet packet) {
        return packet.message() instanceof ClusterMessage.StateUpdate announcement
                && announcement.state().epoch() == 3;
    }

    /**
     * Returns a scope with nodes 1 to 4. Nodes 1 to 3 vote on epoch 2, and node 1 proposes nodes 2 to 4 as the next
     * voters.
     */
    private static AgreementModel.SearchScope changingVoters() {
        List<NodeId> nodes = nodes(4);
        ClusterState initial = initialState(nodes, nodes.subList(0, 3));
        return new AgreementModel.SearchScope(
                initial, nodes, List.of(3, 3, 0, 3), 3, 2, true, (known, node, attempt) -> {
                    ClusterState own = withBucket(known, "of-" + node + "-" + known.epoch() + "-" + attempt);
                    return node == 0 ? withVoters(own, nodes.subList(1, 4)) : own;
                });
    }

    private record SearchResult(Optional<String> violation, int states, boolean complete) {}

    /** Searches breadth-first and visits each state once. Each distinct set of sent messages is checked once. */
    private static SearchResult search(AgreementModel model, int maxStates) {
        StateSet visited = new StateSet();
        StateSet checked = new StateSet();
        Deque<long[]> open = new ArrayDeque<>();
        List<String> violations = new ArrayList<>();
        visited.add(model.initialState());
        open.add(model.initialState());
        while (!open.isEmpty() && violations.isEmpty() && visited.size() < maxStates) {
            model.successors(open.poll(), next -> {
                if (visited.add(next)) {
                    open.add(next);
                    if (checked.add(model.sentWords(next))) {
                        AgreementCheck.violation(model.scope().initialState(), model.sent(next))
                                .ifPresent(violations::add);
                    }
                }
            });
        }
        return new SearchResult(violations.stream().findFirst(), visited.size(), open.isEmpty());
    }

    private static AgreementModel.SearchScope threeVoters(List<Integer> attempts, int pendingWrites) {
        List<NodeId> nodes = nodes(3);
        return new AgreementModel.SearchScope(
                initialState(nodes, nodes),
                nodes,
                attempts,
                2,
                pendingWrites,
                false,
                (known, node, attempt) -> withBucket(known, "node-" + node + "-" + attempt));
    }

    private static List<NodeId> nodes(int count) {
        List<NodeId> nodes = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            nodes.add(new NodeId(i));
        }
        return nodes;
    }

    private static ClusterState initialState(List<NodeId> nodes, List<NodeId> voters) {
        List<Member> members = nodes.stream()
                .map(node -> Member.of(node, new Address("node", (int) node.value())))
                .toList();
        return withVoters(ClusterState.bootstrap(new ClusterId(1), "model", members, 1, List.of()), voters);
    }

    private static ClusterState withBucket(ClusterState known, String bucket) {
        return known.after(new ClusterChange.CreateBucket(bucket, BucketOptions.defaults()))
                .state();
    }

    private static ClusterState withVoters(ClusterState state, List<NodeId> voters) {
        return new ClusterState(
                state.id(),
                state.lineage(),
                state.name(),
                state.epoch(),
                state.members(),
                state.removed(),
                state.buckets(),
                state.layout(),
                voters,
                RetirementState.NONE,
                ClusterLevel.FIRST,
                0);
    }
}
