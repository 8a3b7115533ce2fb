package io.whorl.core.ring.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.ring.Address;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.Ring;
import io.whorl.core.ring.RingFixtures;
import io.whorl.core.version.ByteWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlacementTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024})
    @Tag("slow")
    void a_first_plan_is_balanced_for_every_n_and_lists_distinct_members(int partitions) {
        SplittableRandom random = new SplittableRandom(partitions);
        for (int count = 1; count <= 100; count += partitions > 256 ? 9 : count < 12 ? 1 : 4) {
            List<Member> members = RingFixtures.members(count, random);
            Ring ring = Placement.plan(members, partitions, Optional.empty());
            assertListsAreValid(ring, members);
            assertBalanced(ring, members);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024})
    @Tag("slow")
    void joins_and_leaves_keep_the_balance_and_move_little_data(int partitions) {
        int histories = partitions > 128 ? 1 : 5;
        for (int seed = 0; seed < histories; seed++) {
            new ChangingCluster(partitions, new SplittableRandom(31L * partitions + seed))
                    .run(partitions > 256 ? 12 : 60);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 64})
    @Tag("slow")
    void growing_from_one_to_a_hundred_and_back_keeps_the_bounds(int partitions) {
        ChangingCluster history = new ChangingCluster(partitions, new SplittableRandom(partitions));
        while (history.members.size() > 1) {
            history.leave();
        }
        while (history.members.size() < 100) {
            history.join();
        }
        while (history.members.size() > 1) {
            history.leave();
        }
    }

    @Test
    void unchanged_membership_moves_nothing() {
        SplittableRandom random = new SplittableRandom(5);
        for (int count : new int[] {1, 2, 3, 5, 10, 40}) {
            List<Member> members = RingFixtures.members(count, random);
            Ring ring = Placement.plan(members, 128, Optional.empty());
            Ring again = Placement.plan(members, 128, Optional.of(ring));
            for (int replicas = 1; replicas <= Placement.BALANCED_RANKS; replicas++) {
                assertThat(moved(ring, again, replicas)).as("N=%d", replicas).isZero();
            }
        }
    }

    @Test
    void the_order_of_the_members_and_their_addresses_do_not_matter() {
        SplittableRandom random = new SplittableRandom(6);
        for (int count : new int[] {2, 3, 7, 33}) {
            List<Member> members = RingFixtures.members(count, random);
            Ring before = Placement.plan(members.subList(0, count - 1), 64, Optional.empty());
            Ring expected = Placement.plan(members, 64, Optional.of(before));
            List<Member> shuffled = new ArrayList<>();
            for (Member member : members) {
                shuffled.add(Member.of(member.id(), new Address("moved", 1)));
            }
            for (int seed = 0; seed < 5; seed++) {
                Collections.shuffle(shuffled, new Random(seed));
                assertThat(Placement.plan(shuffled, 64, Optional.of(before))).isEqualTo(expected);
                assertThat(Placement.plan(shuffled, 64, Optional.empty()))
                        .isEqualTo(Placement.plan(members, 64, Optional.empty()));
            }
        }
    }

    @Test
    void every_jvm_gives_the_same_ring() {
        List<Member> members = RingFixtures.members(8, new SplittableRandom(2007));
        Ring initial = Placement.plan(members.subList(0, 7), 256, Optional.empty());
        Ring grown = Placement.plan(members, 256, Optional.of(initial));
        assertThat(digest(initial)).isEqualTo("dcacad91bd0437d");
        assertThat(digest(grown)).isEqualTo("9e276c3aff2765fa");
    }

    /** Returns a hash of the preference lists alone, which is independent of the cluster state format. */
    private static String digest(Ring ring) {
        ByteWriter out = new ByteWriter();
        for (int partition = 0; partition < ring.partitions(); partition++) {
            ring.preferenceList(partition).forEach(node -> out.i64(node.value()));
        }
        return Long.toHexString(KeyHash.of(out.toByteArray()));
    }

    @Test
    void the_fallback_load_of_a_failed_node_is_spread_over_all_others() {
        List<Member> members = RingFixtures.members(10, new SplittableRandom(8));
        Ring ring = Placement.plan(members, 1_024, Optional.empty());
        NodeId down = members.get(3).id();
        TreeMap<NodeId, Integer> fallbackCounts = new TreeMap<>();
        for (int partition : partitionsOf(ring, down, 3)) {
            fallbackCounts.merge(ring.preferenceList(partition).get(3), 1, Integer::sum);
        }
        assertThat(fallbackCounts).hasSize(9);
        assertThat(Collections.max(fallbackCounts.values()))
                .isLessThan(partitionsOf(ring, down, 3).size() / 4);
    }

    @Test
    void rejects_invalid_arguments() {
        List<Member> members = RingFixtures.members(2, new SplittableRandom(9));
        Ring ring = Placement.plan(members, 8, Optional.empty());
        assertThatThrownBy(() -> Placement.plan(List.of(), 8, Optional.empty()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least one member");
        assertThatThrownBy(() -> Placement.plan(List.of(members.get(0), members.get(0)), 8, Optional.empty()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no duplicates");
        assertThatThrownBy(() -> Placement.plan(members, 12, Optional.empty()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("but was 12");
        assertThatThrownBy(() -> Placement.plan(members, 16, Optional.of(ring)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("8 partitions, not 16");
    }

    private static void assertListsAreValid(Ring ring, List<Member> members) {
        TreeSet<NodeId> ids = new TreeSet<>(members.stream().map(Member::id).toList());
        for (int partition = 0; partition < ring.partitions(); partition++) {
            List<NodeId> list = ring.preferenceList(partition);
            assertThat(list)
                    .hasSize(Math.min(members.size(), Ring.MAX_LIST_LENGTH))
                    .doesNotHaveDuplicates();
            assertThat(ids.containsAll(list)).isTrue();
        }
    }

    /** Asserts that the loads of any two nodes differ by at most one slot, which is stricter than required. */
    private static void assertBalanced(Ring ring, List<Member> members) {
        TreeMap<NodeId, Integer> loads = new TreeMap<>();
        members.forEach(member -> loads.put(member.id(), 0));
        for (int replicas = 1; replicas <= Math.min(Placement.BALANCED_RANKS, members.size()); replicas++) {
            for (int partition = 0; partition < ring.partitions(); partition++) {
                loads.merge(ring.preferenceList(partition).get(replicas - 1), 1, Integer::sum);
            }
            assertThat(Collections.max(loads.values()) - Collections.min(loads.values()))
                    .as("Q=%d, %d members, N=%d", ring.partitions(), members.size(), replicas)
                    .isLessThanOrEqualTo(1);
        }
    }

    private static int moved(Ring before, Ring after, int replicas) {
        int moved = 0;
        for (int partition = 0; partition < before.partitions(); partition++) {
            for (NodeId node : after.primaries(partition, replicas)) {
                moved += before.primaries(partition, replicas).contains(node) ? 0 : 1;
            }
        }
        return moved;
    }

    /** A cluster that members join and leave one at a time. The ring is checked after each step. */
    private static final class ChangingCluster {
        private final SplittableRandom random;
        private final List<Member> nonMembers;
        private final List<Member> members;
        private Ring ring;

        ChangingCluster(int partitions, SplittableRandom random) {
            this.random = random;
            this.nonMembers = RingFixtures.members(200, random);
            this.members = new ArrayList<>();
            int first = random.nextInt(1, 100);
            for (int i = 0; i < first; i++) {
                members.add(nonMembers.remove(0));
            }
            this.ring = Placement.plan(members, partitions, Optional.empty());
        }

        void run(int steps) {
            for (int step = 0; step < steps; step++) {
                if (members.size() == 1 || members.size() < 100 && random.nextBoolean()) {
                    join();
                } else {
                    leave();
                }
            }
        }

        void join() {
            int before = members.size();
            members.add(nonMembers.remove(0));
            Ring next = Placement.plan(members, ring.partitions(), Optional.of(ring));
            // The new member's share, rounded down. With at most three members, that is one replica of every partition.
            int minMoves = Math.min(3, members.size()) * ring.partitions() / members.size();
            check(next, minMoves, "joining " + before);
        }

        void leave() {
            int before = members.size();
            Member gone = members.remove(random.nextInt(before));
            nonMembers.add(gone);
            Ring next = Placement.plan(members, ring.partitions(), Optional.of(ring));
            int minMoves =
                    members.size() < 3 ? 0 : partitionsOf(ring, gone.id(), 3).size();
            check(next, minMoves, "leaving " + before);
        }

        private void check(Ring next, int minMoves, String description) {
            assertListsAreValid(next, members);
            assertBalanced(next, members);
            // With few partitions, balancing all N together can cost one additional move.
            int slack = ring.partitions() < 64 ? 10 : 0;
            assertThat(10 * moved(ring, next, 3))
                    .as("ten times the number of moves for N=3, Q=%d, %s", ring.partitions(), description)
                    .isLessThanOrEqualTo(12 * minMoves + slack);
            ring = next;
        }
    }

    static List<Integer> partitionsOf(Ring ring, NodeId node, int replicas) {
        return IntStream.range(0, ring.partitions())
                .filter(partition -> ring.primaries(partition, replicas).contains(node))
                .boxed()
                .toList();
    }
}
