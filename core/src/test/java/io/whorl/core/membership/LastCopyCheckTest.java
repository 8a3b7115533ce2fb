package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.TestPreferenceList;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.node.shard.ReplicaSnapshot;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.LastCopyCheck;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.layout.HealthMark;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.store.layout.StoredValueCodec;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that only an operator can give up a member that may still have the last copy of some data on its disk. */
class LastCopyCheckTest {
    private static final BucketOptions SINGLE =
            BucketOptions.builder().replicas(1).build();
    private static final BucketOptions REGISTERS =
            BucketOptions.builder().linearizable().build();
    private static final BucketOptions WRITTEN_ONCE =
            BucketOptions.builder().writeQuorum(1).build();
    private static final int KEYS = 40;

    private final TestWorld world = new TestWorld(11);
    private List<WorldNode> nodes;
    private BucketDefinition bucket;

    @Test
    void a_start_without_the_disk_is_rejected_and_the_member_returns_with_all_keys() {
        start(3, SINGLE);
        WorldNode node = nodes.get(2);
        NodeId member = node.id();
        TestStorage disk = startEmpty(node);
        world.until(() -> node.startFailure != null);
        assertThat(node.startFailure)
                .contains("last replica of keys in bucket 'b'", "volume is mounted", "replaces to " + member);

        startWith(node, disk);
        assertThat(node.id()).isEqualTo(member);
        for (int i = 0; i < KEYS; i++) {
            assertThat(nodes.get(0).values(bucket, "k" + i, 0)).containsExactly("v");
        }
    }

    @Test
    void a_write_that_one_replica_has_acknowledged_survives_a_start_without_its_disk() {
        start(3, WRITTEN_ONCE);
        WorldNode node = nodes.get(2);
        NodeId member = node.id();
        world.loses = message -> true;
        assertThat(node.put(bucket, "alone", "v").failure).isNull();
        TestStorage disk = startEmpty(node);
        world.loses = message -> false;
        world.until(() -> node.ready || node.startFailure != null);
        assertThat(node.startFailure).contains("acknowledged writes in bucket 'b' (W = 1)", "replaces to " + member);

        startWith(node, disk);
        world.run(5_000);
        assertThat(nodes.get(0).values(bucket, "alone", 3)).containsExactly("v");
    }

    @Test
    void a_damaged_member_does_not_give_up_a_last_replica() {
        start(3, SINGLE);

        assertThat(LastCopyCheck.objectionToSelfReplacement(
                                state(), nodes.get(2).id(), node -> true)
                        .orElseThrow())
                .asString()
                .contains("last replica");
    }

    @Test
    void a_damaged_member_replaces_itself_only_while_the_other_voters_are_a_majority() {
        start(3, BucketOptions.defaults());
        NodeId member = nodes.get(2).id();
        NodeId silent = nodes.get(1).id();

        assertThat(LastCopyCheck.objectionToSelfReplacement(state(), member, node -> true))
                .isEmpty();
        assertThat(LastCopyCheck.objectionToSelfReplacement(state(), member, node -> !node.equals(silent))
                        .orElseThrow())
                .asString()
                .contains("majority of the voters");
    }

    @Test
    void a_bounded_bucket_does_not_keep_a_member_for_its_last_writes() {
        start(3, WRITTEN_ONCE.toBuilder().maxBytes(8 << 20).build());
        NodeId member = nodes.get(2).id();
        startWith(nodes.get(2), new TestStorage());
        assertThat(state().removed()).containsExactly(member);
    }

    @Test
    void members_that_start_empty_together_do_not_give_up_a_whole_write_quorum() {
        start(5, BucketOptions.defaults());
        List<WorldNode> both = replicaNodesOtherThanTheFirstNode();
        List<TestStorage> disks = both.stream().map(this::startEmpty).toList();
        world.run(20_000);
        assertThat(state().removed()).isEmpty();
        assertThat(both.get(1).waitingFor()).contains("acknowledged writes", "there is no response from");

        startWith(both.get(0), disks.get(0));
        world.until(() -> both.get(1).ready);
        assertThat(state().removed()).hasSize(1);
    }

    @Test
    void automatic_removal_restores_the_replicas_of_a_bucket_whose_writes_need_only_one() {
        world.node(0).options = config -> config.with(NodeOptions.REMOVE_AFTER, Duration.ofSeconds(1));
        start(3, WRITTEN_ONCE);
        nodes.get(2).kill();
        world.run(60_000);
        assertThat(state().removed()).containsExactly(nodes.get(2).id());
    }

    @Test
    void a_rejected_node_replaces_the_member_once_it_names_it() {
        start(3, SINGLE);
        WorldNode node = nodes.get(2);
        NodeId member = node.id();
        startEmpty(node);
        world.until(() -> node.startFailure != null);
        node.options = config -> config.with(NodeOptions.REPLACES, member);
        startWith(node, node.storage);
        assertThat(state().removed()).containsExactly(member);
    }

    @Test
    void a_copy_of_the_directory_of_a_member_that_was_given_up_serves_the_lost_keys() {
        start(3, SINGLE);
        WorldNode former = nodes.get(2);
        former.kill();
        nodes.get(0).change(new ClusterChange.Remove(former.id()));
        world.run(20_000);
        former.start();
        world.until(() -> former.stopReason != null);
        former.kill();

        WorldNode copy = world.node(7);
        copy.clusterName = "rescue";
        CopiedCluster.separate(former.storage, "test", "rescue");
        startWith(copy, former.storage);
        assertThat(IntStream.range(0, KEYS)
                        .map(i -> copy.values(bucket, "k" + i, 0).size())
                        .sum())
                .isPositive();
        for (int i = 0; i < KEYS; i++) {
            assertThat(copy.values(bucket, "k" + i, 0))
                    .isNotEqualTo(nodes.get(0).values(bucket, "k" + i, 0));
        }
    }

    @Test
    void a_replaces_that_was_left_in_the_configuration_does_not_give_up_the_successor() {
        start(3, SINGLE);
        WorldNode node = nodes.get(2);
        NodeId first = node.id();
        node.options = config -> config.with(NodeOptions.REPLACES, first);
        startWith(node, new TestStorage());
        world.run(20_000);
        NodeId successor = node.id();
        startEmpty(node);
        world.until(() -> node.startFailure != null);
        assertThat(node.startFailure).contains("replaces to " + successor);
    }

    @Test
    void registers_with_two_replicas_cannot_spare_one() {
        start(2, REGISTERS);
        WorldNode node = nodes.stream()
                .filter(candidate -> !state().voters().contains(candidate.id()))
                .findFirst()
                .orElseThrow();
        startEmpty(node);
        world.until(() -> node.startFailure != null);
        assertThat(node.startFailure).contains("majority of the registers in bucket 'b'");
    }

    @Test
    void members_that_start_empty_together_do_not_cost_registers_their_majority() {
        start(5, REGISTERS);
        List<WorldNode> both = replicaNodesOtherThanTheFirstNode();
        List<TestStorage> disks = both.stream().map(this::startEmpty).toList();
        world.run(20_000);
        assertThat(both)
                .allSatisfy(node -> assertThat(node.waitingFor())
                        .contains("majority of the registers", "there is no response from"));
        assertThat(state().removed()).isEmpty();

        startWith(both.get(0), disks.get(0));
        world.until(() -> both.get(1).ready);
        assertThat(state().removed()).hasSize(1);
    }

    @Test
    void a_member_is_not_replaced_while_an_earlier_replacement_has_yet_to_copy_its_data() {
        start(5, BucketOptions.builder().replicas(2).build());
        List<WorldNode> both = replicaNodesOtherThanTheFirstNode();
        world.loses = message -> message.is(MoveMessage.class);
        startWith(both.get(0), new TestStorage());
        NodeId second = both.get(1).id();
        startEmpty(both.get(1));
        world.run(20_000);
        assertThat(both.get(1).waitingFor()).contains("last replica", "being rebuilt");
        assertThat(state().removed()).doesNotContain(second);
    }

    @Test
    void a_node_in_memory_replaces_its_former_self_although_that_had_the_last_replica() {
        WorldNode node = world.node(2);
        node.options = config -> config.with(NodeOptions.PERSISTENT, false);
        start(3, SINGLE);
        node.node.dataReports().count();
        world.run(100);
        NodeId member = node.id();
        startWith(node, new TestStorage());
        assertThat(state().removed()).containsExactly(member);
    }

    @Test
    void a_start_in_memory_does_not_give_up_a_disk_even_after_the_other_members_have_restarted() {
        start(3, SINGLE);
        WorldNode node = nodes.get(2);
        node.kill();
        world.run(1_000);
        nodes.subList(0, 2).forEach(other -> startWith(other, other.storage));
        node.options = config -> config.with(NodeOptions.PERSISTENT, false);
        startEmpty(node);
        world.until(() -> node.startFailure != null);
        assertThat(node.startFailure).contains("last replica");
    }

    @Test
    void automatic_removal_keeps_a_member_until_it_has_no_last_replica() {
        world.node(0).options = config -> config.with(NodeOptions.REMOVE_AFTER, Duration.ofSeconds(1));
        start(3, SINGLE);
        nodes.get(2).kill();
        world.run(60_000);
        assertThat(state().removed()).isEmpty();

        nodes.get(0).change(new ClusterChange.DropBucket(bucket.number()));
        world.until(() -> state().removed().contains(nodes.get(2).id()));
    }

    @Test
    void a_damaged_node_is_not_replaced_while_a_quarantined_peer_needs_its_copy() {
        start(3, BucketOptions.defaults());
        putWithoutFirstNode();
        nodes.get(1).storage.entries(Space.RECORDS).values().forEach(value -> value[value.length / 2] ^= 4);
        nodes.get(1).read(bucket, "twice", 1);
        world.run(100);
        nodes.get(0).start();
        TestStorage disk = startAsDamaged(nodes.get(2));
        world.run(30_000);

        assertThat(state().removed()).isEmpty();
        assertThat(nodes.get(2).waitingFor()).contains("has quarantined replicas", "replaces to");

        startWith(nodes.get(2), disk);
        world.run(30_000);
        startAsDamaged(nodes.get(2));
        world.until(() -> nodes.get(2).ready);
        assertThat(nodes.get(0).values(bucket, "twice", 2)).containsExactly("v");
    }

    @Test
    void a_damaged_node_is_replaced_once_the_others_have_caught_up_with_each_other() {
        start(3, BucketOptions.defaults());
        putWithoutFirstNode();
        world.loses = message -> message.is(TransferMessage.PullResponse.class);
        nodes.get(0).start();
        startAsDamaged(nodes.get(2));
        world.run(30_000);

        assertThat(state().removed()).isEmpty();
        assertThat(nodes.get(2).waitingFor()).contains("have not caught up");

        world.loses = message -> false;
        world.until(() -> nodes.get(2).ready);
        assertThat(nodes.get(0).values(bucket, "twice", 1)).containsExactly("v");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_damaged_node_is_replaced_if_a_quarantined_peer_has_its_writes_back_from_the_third(boolean restarts) {
        start(3, BucketOptions.defaults());
        nodes.get(0).delete(bucket, "k0");
        world.run(30_000);
        nodes.get(2).kill();
        damageRecords(nodes.get(1));
        if (restarts) {
            startWith(nodes.get(1), nodes.get(1).storage);
        }

        startAsDamaged(nodes.get(2));
        world.run(60_000);

        assertThat(nodes.get(2).ready).as(nodes.get(2).waitingFor()).isTrue();
        for (int i = 0; i < KEYS; i++) {
            assertThat(nodes.get(1).values(bucket, "k" + i, 3)).isEqualTo(i == 0 ? List.of() : List.of("v"));
        }
    }

    @Test
    void a_second_salvage_does_not_hide_what_the_first_has_lost() {
        start(3, BucketOptions.defaults());
        putWithoutFirstNode();
        damageRecords(nodes.get(1));
        nodes.get(0).start();
        world.run(30_000);
        byte[] mark = StoredValueCodec.sealHealth(HealthMark.unreadable("a test"));
        nodes.get(1).kill();
        for (int partition = 0; partition < state().ring().partitions(); partition++) {
            byte[] key = ReplicaKeys.health(new ReplicaId(bucket.number(), partition));
            nodes.get(1).storage.apply(new WriteBatch().put(Space.META, key, mark));
        }
        nodes.get(1).start();
        world.until(() -> nodes.get(1).ready);

        startAsDamaged(nodes.get(2));
        world.run(60_000);

        assertThat(nodes.get(2).waitingFor()).contains("has quarantined replicas");
    }

    @Test
    void a_damaged_node_is_replaced_despite_a_quarantine_in_a_partition_that_it_does_not_have() {
        start(5, BucketOptions.defaults());
        world.run(30_000);
        WorldNode quarantined =
                TestPreferenceList.replicaNodes(nodes, bucket, "k1").get(0);
        WorldNode damaged = TestPreferenceList.fallbacks(nodes, bucket, "k1").stream()
                .filter(node -> node != nodes.get(0))
                .findFirst()
                .orElseThrow();
        world.loses = message -> message.is(TransferMessage.PullResponse.class) && message.to() == quarantined;
        quarantined.storage.entries(Space.RECORDS).forEach((key, value) -> {
            if (Arrays.equals(ReplicaKeys.keyOfRecord(key.bytes()), WorldNode.bytes("k1"))) {
                value[value.length / 2] ^= 4;
            }
        });
        quarantined.read(bucket, "k1", 1);
        world.run(1_000);

        startAsDamaged(damaged);
        world.run(30_000);

        assertThat(damaged.ready).as(damaged.waitingFor()).isTrue();
        assertThat(quarantined.replicas()).anyMatch(ReplicaSnapshot::quarantined);
    }

    @Test
    void a_damaged_node_advises_to_start_the_member_that_is_down() {
        start(3, BucketOptions.defaults());
        nodes.get(0).kill();
        startAsDamaged(nodes.get(2));
        world.run(30_000);

        assertThat(nodes.get(2).waitingFor())
                .contains("Start the members that are down")
                .doesNotContain("mounted");
    }

    private void damageRecords(WorldNode node) {
        node.storage.entries(Space.RECORDS).values().forEach(value -> value[value.length / 2] ^= 4);
        for (int i = 0; i < KEYS; i++) {
            node.read(bucket, "k" + i, 1);
        }
        world.run(1_000);
        assertThat(node.replicas()).anyMatch(ReplicaSnapshot::quarantined);
    }

    /** Writes a key to the second and the third node, and leaves only the second running. */
    private void putWithoutFirstNode() {
        world.run(5_000);
        nodes.get(0).kill();
        assertThat(nodes.get(2).put(bucket, "twice", "v").failure).isNull();
        nodes.get(2).kill();
    }

    private TestStorage startAsDamaged(WorldNode node) {
        ClusterId cluster = nodes.get(1).node.state().orElseThrow().id();
        node.options = config -> config.with(NodeOptions.REJOINS, cluster);
        return startEmpty(node);
    }

    private void start(int size, BucketOptions options) {
        nodes = world.cluster(size);
        bucket = nodes.get(0).bucket("b", options);
        world.run(10_000);
        for (int i = 0; i < KEYS && !options.linearizable(); i++) {
            assertThat(nodes.get(0).put(bucket, "k" + i, "v").failure).isNull();
        }
    }

    /** Returns two nodes that have replicas of the same partition. */
    private List<WorldNode> replicaNodesOtherThanTheFirstNode() {
        List<NodeId> readers = IntStream.range(0, state().ring().partitions())
                .mapToObj(partition -> state().slots(bucket, partition).readers())
                .filter(ids -> !ids.contains(nodes.get(0).id()))
                .findFirst()
                .orElseThrow();
        return nodes.stream()
                .filter(node -> readers.contains(node.id()))
                .limit(2)
                .toList();
    }

    /** Restarts a node without its disk, and returns that disk. */
    private TestStorage startEmpty(WorldNode node) {
        TestStorage disk = node.storage;
        node.kill();
        node.storage = new TestStorage();
        node.start();
        return disk;
    }

    private void startWith(WorldNode node, TestStorage disk) {
        node.kill();
        node.storage = disk;
        node.start();
        world.until(() -> node.ready);
    }

    private ClusterState state() {
        return nodes.get(0).node.state().orElseThrow();
    }
}
