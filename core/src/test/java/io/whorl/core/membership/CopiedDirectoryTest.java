package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.BucketOptions;
import io.whorl.core.membership.agreement.AgreementStore;
import io.whorl.core.message.AgreementMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests processes that have a member's identity because its data directory was copied, in various start orders. */
class CopiedDirectoryTest {
    private static final int COPIES = 10;

    private final TestWorld world = new TestWorld(11);
    private final List<WorldNode> originals = world.cluster(3);
    private final BucketDefinition bucket = originals.get(0).bucket("b", BucketOptions.defaults());

    @Test
    void a_copy_of_a_running_node_stops_and_reports_why() {
        WorldNode copy = copy(1, originals);
        copy.start();
        world.until(() -> copy.startFailure != null);
        assertThat(copy.startFailure)
                .contains("the identity of node " + originals.get(1).id() + " is in use elsewhere")
                .contains("n1:1", "n11:1", "copyOf");
        assertUntouched();
    }

    @Test
    void a_copy_that_cannot_reach_its_original_is_rejected_by_the_other_members() {
        WorldNode copy = copy(1, originals);
        world.cut(copy, originals.get(1));
        copy.start();
        world.until(() -> copy.startFailure != null);
        assertThat(copy.startFailure).contains("is in use elsewhere");
        assertUntouched();
    }

    @Test
    void a_copy_that_starts_while_its_original_is_briefly_down_yields_to_it() {
        originals.get(1).kill();
        WorldNode copy = copy(1, originals);
        copy.start();
        world.run(5_000);
        assertThat(copy.ready).isFalse();
        originals.get(1).start();
        world.until(() -> copy.startFailure != null && originals.get(1).ready);
        assertUntouched();
    }

    @Test
    void a_copy_is_rejected_after_a_short_network_partition() {
        for (int i : new int[] {0, 2}) {
            world.cut(originals.get(1), originals.get(i));
        }
        WorldNode copy = copy(1, originals);
        world.cut(copy, originals.get(1));
        copy.start();
        world.run(5_000);
        world.heal();
        world.until(() -> copy.startFailure != null);
        assertUntouched();
    }

    @Test
    void copies_of_all_nodes_that_contact_the_originals_stop_even_if_they_started_first() {
        List<TestStorage> disks =
                originals.stream().map(CopiedDirectoryTest::disk).toList();
        originals.forEach(WorldNode::kill);
        List<WorldNode> copies = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            WorldNode copy = copy(i, disks.get(i), originals);
            copies.add(copy);
            copy.start();
        }
        world.run(30_000);
        for (WorldNode original : originals) {
            original.start();
            world.run(2_000);
        }
        world.until(() -> copies.stream().allMatch(copy -> copy.startFailure != null || copy.stopReason != null));
        world.until(() -> originals.stream().allMatch(original -> original.ready));
        assertUntouched();
    }

    @Test
    void copies_with_their_own_contact_points_stop_while_the_originals_run() {
        List<WorldNode> copies = copies(3);
        copies.forEach(WorldNode::start);
        world.until(() -> copies.stream().allMatch(copy -> copy.startFailure != null));
        assertThat(copies).noneMatch(copy -> copy.ready);
        assertUntouched();
    }

    @Test
    void copies_with_their_own_contact_points_stay_separate_if_no_original_is_reachable() {
        originals.get(0).put(bucket, "k", "original");
        world.run(3_000);
        List<WorldNode> copies = copies(3);
        List<TestStorage> disks =
                originals.stream().map(CopiedDirectoryTest::disk).toList();
        originals.forEach(WorldNode::kill);
        copies.forEach(WorldNode::start);
        world.until(() -> addresses(copies.get(2)).equals(List.of("n10:1", "n11:1", "n12:1")));
        assertThat(copies.get(0).values(bucket, "k", 2)).containsExactly("original");
        assertThat(copies.get(1).put(bucket, "k", "copy").failure).isNull();
        for (int i = 0; i < 3; i++) {
            originals.get(i).storage = disks.get(i);
            originals.get(i).start();
        }
        world.until(() -> originals.stream().allMatch(original -> original.ready));
        assertUntouched();
        assertThat(originals.get(2).values(bucket, "k", 2)).containsExactly("original");
        assertThat(copies).allMatch(copy -> copy.stopReason == null);
    }

    @Test
    void copies_of_some_nodes_never_contact_the_original_of_a_missing_one() {
        List<WorldNode> copies = copies(2);
        originals.get(0).kill();
        originals.get(1).kill();
        copies.forEach(WorldNode::start);
        world.until(() -> addresses(copies.get(0)).containsAll(List.of("n10:1", "n11:1")));
        world.run(30_000);
        for (WorldNode copy : copies) {
            copy.kill();
            copy.start();
        }
        world.run(30_000);
        assertThat(copies).allMatch(copy -> copy.ready && copy.stopReason == null);
        assertThat(addresses(copies.get(0))).doesNotContain("n2:1");
        originals.get(0).start();
        originals.get(1).start();
        world.until(() -> originals.get(0).ready && originals.get(1).ready);
        assertUntouched();
    }

    @Test
    void a_copy_has_ended_by_the_time_that_its_start_fails() {
        WorldNode copy = copy(1, originals);
        copy.start();
        world.until(() -> copy.startFailure != null);

        assertThat(copy.node.monitor().phase().hasEnded()).isTrue();
    }

    @Test
    void a_declared_copy_keeps_neither_the_id_nor_the_addresses_nor_the_positions_of_its_original() {
        world.run(70_000);
        TestStorage disk = disk(originals.get(0));
        MembershipStore store = new MembershipStore(disk);
        ClusterState original = store.state().orElseThrow();
        assertThat(store.peerPositions()).isNotEmpty();

        CopiedCluster.separate(disk, "test", "staging");

        ClusterState copy = store.state().orElseThrow();
        assertThat(copy.id()).isNotEqualTo(original.id());
        assertThat(copy.members()).map(Member::address).doesNotContainAnyElementsOf(originals.get(0).contacts);
        assertThat(copy.buckets()).contains(bucket);
        assertThat(store.peerPositions()).isEmpty();
    }

    @Test
    void an_undecided_proposal_does_not_lead_a_declared_copy_back_into_its_original() {
        WorldNode voter = originals.get(0);
        world.loses = sent -> sent.is(AgreementMessage.ProposalAccepted.class);
        voter.createBucket("undecided", BucketOptions.defaults());
        world.run(100);
        TestStorage disk = disk(voter);

        CopiedCluster.separate(disk, "test", "staging");

        ClusterState copy = new MembershipStore(disk).state().orElseThrow();
        assertThat(new AgreementStore(disk)
                        .loadVoter(voter.id(), copy)
                        .acceptor()
                        .accepted())
                .map(accepted -> accepted.state().id())
                .contains(copy.id());
    }

    @Test
    void a_directory_of_another_cluster_than_the_declared_one_stays_unchanged() {
        TestStorage disk = disk(originals.get(0));
        int batches = disk.batches();

        assertThatThrownBy(() -> CopiedCluster.separate(disk, "other", "staging"))
                .hasMessageContaining("copyOf names 'other'");
        assertThat(disk.batches()).isEqualTo(batches);
    }

    private List<WorldNode> copies(int count) {
        List<WorldNode> copies = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            copies.add(world.node(COPIES + i));
        }
        for (int i = 0; i < count; i++) {
            copy(i, copies);
        }
        return copies;
    }

    private WorldNode copy(int of, List<WorldNode> contacts) {
        return copy(of, disk(originals.get(of)), contacts);
    }

    private WorldNode copy(int of, TestStorage disk, List<WorldNode> contacts) {
        WorldNode copy = world.node(COPIES + of).contacts(contacts.toArray(WorldNode[]::new));
        copy.storage = disk;
        return copy;
    }

    private static TestStorage disk(WorldNode of) {
        return of.storage.after(of.storage.batches());
    }

    /** Asserts that the copies have had no effect on the original cluster. */
    private void assertUntouched() {
        world.run(5_000);
        for (WorldNode original : originals) {
            assertThat(original.stopReason).isNull();
            assertThat(original.startFailure).isNull();
            assertThat(addresses(original)).containsExactly("n0:1", "n1:1", "n2:1");
            assertThat(original.put(bucket, "after " + original, "v").failure).isNull();
        }
    }

    private static List<String> addresses(WorldNode node) {
        return node.node.state().map(ClusterState::members).orElse(List.of()).stream()
                .map(Member::address)
                .map(Object::toString)
                .sorted()
                .toList();
    }
}
