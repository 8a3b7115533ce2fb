package io.whorl.core.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.ring.NodeId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ReadTallyTest {
    private static final int SEEDS = 3_000;
    private static final NodeId A = new NodeId(1);
    private static final NodeId B = new NodeId(2);
    private static final NodeId C = new NodeId(3);

    @Test
    void the_verdict_follows_from_the_first_response_of_each_node_and_is_final() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int required = random.nextInt(1, 5);
            ReadTally tally = ReadTally.of(required);
            TreeMap<NodeId, Boolean> isReplicaNode = new TreeMap<>();
            for (int i = 1; i <= random.nextInt(1, 7); i++) {
                isReplicaNode.put(new NodeId(i), random.nextBoolean());
                tally.ask(new NodeId(i), isReplicaNode.get(new NodeId(i)));
            }
            TreeSet<NodeId> informed = new TreeSet<>();
            TreeSet<NodeId> responded = new TreeSet<>();
            TreeSet<NodeId> failed = new TreeSet<>();
            boolean noneOverdue = true;
            QuorumVerdict decided = QuorumVerdict.WAITING;
            for (int step = 0; step < 20; step++) {
                NodeId node = new NodeId(random.nextInt(1, 9));
                boolean fresh = isReplicaNode.containsKey(node) && !responded.contains(node) && !failed.contains(node);
                int event = random.nextInt(12);
                if (event == 0) {
                    noneOverdue = false;
                    tally.markAllOverdue();
                } else if (event < 4) {
                    tally.fail(node);
                    if (fresh) {
                        failed.add(node);
                    }
                } else {
                    boolean knowsKey = random.nextBoolean();
                    tally.respond(node, knowsKey);
                    if (fresh) {
                        responded.add(node);
                        if (knowsKey || isReplicaNode.get(node)) {
                            informed.add(node);
                        }
                    }
                }
                QuorumVerdict expected = expected(required, isReplicaNode, informed, responded, failed, noneOverdue);
                assertThat(tally.verdict())
                        .as("seed %d, step %d: %s", seed, step, tally)
                        .isEqualTo(expected);
                assertThat(tally.responded()).isEqualTo(responded.size());
                assertThat(tally.failed()).isEqualTo(failed.size());
                TreeSet<NodeId> open = new TreeSet<>(isReplicaNode.keySet());
                open.removeAll(responded);
                open.removeAll(failed);
                assertThat(tally.outstanding()).containsExactlyElementsOf(open);
                long[] sorted =
                        open.stream().mapToLong(ReadTallyTest::latency).sorted().toArray();
                for (int n = -1; n <= sorted.length + 1; n++) {
                    assertThat(tally.nthSmallestOfOutstanding(n, ReadTallyTest::latency))
                            .isEqualTo(n < 1 || n > sorted.length ? 0 : sorted[n - 1]);
                }
                assertThat(tally.isOutstanding(node)).isEqualTo(open.contains(node));
                assertThat(tally.isExhausted()).isEqualTo(open.isEmpty());
                if (decided != QuorumVerdict.WAITING) {
                    assertThat(tally.verdict())
                            .as("seed %d, step %d", seed, step)
                            .isEqualTo(decided);
                }
                decided = tally.verdict();
            }
        }
    }

    /** Returns numbers that repeat, and that are not in the order of the nodes. */
    private static long latency(NodeId node) {
        return 1 + node.value() * 3 % 4;
    }

    private static QuorumVerdict expected(
            int required,
            TreeMap<NodeId, Boolean> isReplicaNode,
            TreeSet<NodeId> informed,
            TreeSet<NodeId> responded,
            TreeSet<NodeId> failed,
            boolean noneOverdue) {
        int open = isReplicaNode.size() - responded.size() - failed.size();
        long fromReplicaNodes = responded.stream().filter(isReplicaNode::get).count();
        boolean awaited = noneOverdue
                && isReplicaNode.entrySet().stream()
                        .anyMatch(entry -> entry.getValue()
                                && !responded.contains(entry.getKey())
                                && !failed.contains(entry.getKey()));
        boolean known = !informed.isEmpty();
        if (fromReplicaNodes >= required || (known && !awaited && responded.size() >= required)) {
            return QuorumVerdict.SATISFIED;
        }
        return (open == 0 && !known) || responded.size() + open < required
                ? QuorumVerdict.IMPOSSIBLE
                : QuorumVerdict.WAITING;
    }

    @Test
    void a_fallback_node_does_not_count_while_a_replica_node_is_awaited() {
        List<Consumer<ReadTally>> endsOfWaiting =
                List.of(ReadTally::markAllOverdue, tally -> tally.fail(B), tally -> tally.respond(B, false));
        for (Consumer<ReadTally> endOfWaiting : endsOfWaiting) {
            ReadTally tally = ReadTally.of(1);
            tally.ask(A, false);
            tally.ask(B, true);
            tally.respond(A, true);
            assertThat(tally.verdict()).isEqualTo(QuorumVerdict.WAITING);

            endOfWaiting.accept(tally);

            assertThat(tally.verdict()).isEqualTo(QuorumVerdict.SATISFIED);
        }
    }

    @Test
    void fallback_nodes_without_hints_do_not_satisfy_a_read_unless_a_replica_node_responds() {
        ReadTally late = withTwoUninformedFallbacks();
        late.markAllOverdue();
        assertThat(late.verdict()).isEqualTo(QuorumVerdict.WAITING);
        late.respond(B, false);
        assertThat(late.verdict()).isEqualTo(QuorumVerdict.SATISFIED);

        ReadTally failed = withTwoUninformedFallbacks();
        failed.fail(B);
        assertThat(failed.verdict()).isEqualTo(QuorumVerdict.IMPOSSIBLE);
    }

    private static ReadTally withTwoUninformedFallbacks() {
        ReadTally tally = ReadTally.of(2);
        tally.ask(A, false);
        tally.ask(B, true);
        tally.ask(C, false);
        tally.respond(A, false);
        tally.respond(C, false);
        return tally;
    }

    @Test
    void a_replica_node_that_hands_over_its_slot_is_awaited_until_it_is_overdue() {
        ReadTally tally = ReadTally.of(1);
        tally.ask(A, true);
        tally.ask(B, false);
        tally.postpone(A);
        tally.respond(B, true);
        assertThat(tally.outstanding()).isEmpty();
        assertThat(tally.verdict()).isEqualTo(QuorumVerdict.WAITING);

        tally.markOverdue(B);
        tally.respond(A, true);
        assertThat(tally.responded()).isEqualTo(1);
        assertThat(tally.verdict()).isEqualTo(QuorumVerdict.WAITING);

        tally.markOverdue(A);
        assertThat(tally.verdict()).isEqualTo(QuorumVerdict.SATISFIED);
    }

    @Test
    void a_node_that_was_not_asked_or_has_already_responded_changes_nothing() {
        ReadTally tally = ReadTally.of(1);
        tally.ask(A, true);
        tally.ask(B, true);
        assertThat(tally.fail(A)).isTrue();
        String before = tally.toString();

        tally.respond(A, true);
        tally.ask(B, false);

        assertThat(tally.fail(A)).isFalse();
        assertThat(tally.fail(C)).isFalse();
        assertThat(tally).hasToString(before);
        assertThat(tally.outstanding()).containsExactly(B);
    }

    @Test
    void rejects_more_than_64_nodes() {
        ReadTally tally = ReadTally.of(1);
        for (int i = 1; i <= ReadTally.MAX_NODES; i++) {
            tally.ask(new NodeId(i), true);
        }
        assertThat(tally.isOutstanding(new NodeId(ReadTally.MAX_NODES))).isTrue();
        assertThatThrownBy(() -> tally.ask(new NodeId(65), true))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("at most 64 nodes");
    }

    @Test
    void rejects_a_quorum_of_zero() {
        assertThatThrownBy(() -> ReadTally.of(0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("quorum must be at least 1");
    }
}
