package io.whorl.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.NodeEvent;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.DataMessage;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.shard.ReplicaSnapshot;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.spi.Space;
import io.whorl.core.store.layout.ReplicaHealth;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the first node's only replica may give up damaged entries, and how that is reported. */
class ReplicaRecoveryTest {
    private final TestWorld world = new TestWorld(1);
    private final WorldNode node = world.node(0);
    private BucketDefinition bucket;
    private ReplicaId replica;

    @Test
    void a_replica_is_quarantined_but_not_salvaged_while_the_engine_postpones_its_repair() {
        start(2, BucketOptions.defaults());
        damageFile();
        world.run(10_000);
        assertThat(isQuarantined()).isTrue();
        assertThat(node.storage.get(Space.META, ReplicaKeys.health(replica))).isNull();

        repairFile();
        assertThat(node.values(bucket, "k", 2)).containsExactly("v");
    }

    @Test
    void an_accepted_loss_ends_with_the_recovery() {
        start(1, BucketOptions.defaults());
        corruptRecords(node);
        damageFile();
        acceptLoss();

        repairFile();

        assertThat(node.storage.acceptedLosses).isEmpty();
        assertThat(node.node.monitor().dataLosses()).isEmpty();
    }

    @Test
    void an_accepted_loss_ends_with_its_replica() {
        start(1, BucketOptions.defaults());
        damageFile();
        acceptLoss();

        node.change(new ClusterChange.DropBucket(bucket.number()));
        world.run(1_000);

        assertThat(node.storage.acceptedLosses).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_lost_write_is_reported_before_it_reads_as_absent_unless_the_bucket_is_bounded(boolean isBounded) {
        start(2, isBounded ? BucketOptions.builder().maxBytes(1 << 24).build() : BucketOptions.defaults());
        world.loses = message -> message.is(DataMessage.KnownLosses.class);
        corruptRecords(node);
        corruptRecords(world.node(1));

        node.read(bucket, "k", 2);
        world.until(() -> node.events.stream().anyMatch(NodeEvent.ReplicaCaughtUp.class::isInstance));

        assertThat(node.node.monitor().dataLosses()).hasSize(isBounded ? 0 : 1);
    }

    @Test
    void a_loss_is_accepted_only_for_the_named_bucket_and_partition() {
        node.options = config -> config.with(NodeOptions.PARTITIONS, 2);
        world.cluster(1);
        bucket = node.bucket("b", BucketOptions.defaults());
        BucketDefinition other = node.bucket("other", BucketOptions.defaults());
        for (int i = 0; i < 10; i++) {
            node.put(bucket, "k" + i, "v");
            node.put(other, "k" + i, "v");
        }
        node.storage.withLostEntries =
                node.replicas().stream().map(ReplicaSnapshot::replica).toList();
        node.storage.delaysSalvage = true;

        node.node.changeSubmitter().acceptLoss(bucket, OptionalInt.of(1), count -> {});
        world.run(100);

        assertThat(node.storage.acceptedLosses).containsExactly(new ReplicaId(bucket.number(), 1));
    }

    @Test
    void an_accepted_loss_does_not_end_the_catch_up_of_an_intact_replica() {
        start(3, BucketOptions.defaults());
        restartWithoutRepairFrom(peer -> true);

        node.node.changeSubmitter().acceptLoss(bucket, OptionalInt.empty(), count -> {});
        world.run(100);

        assertThat(local().health()).isEqualTo(ReplicaHealth.BEHIND);
    }

    @Test
    void a_replica_has_not_caught_up_without_the_local_writes_of_its_zone() {
        for (int i = 0; i < 4; i++) {
            String zone = "z" + i % 2;
            world.node(i).options =
                    config -> config.with(NodeOptions.PARTITIONS, 1).with(NodeOptions.ZONE, zone);
        }
        world.cluster(4);
        bucket = node.bucket("b", BucketOptions.builder().replicas(4).build());
        world.run(3_000);
        node.write(bucket, "k", Mutation.put(new byte[1], 0), ReplicaSlots.LOCAL_QUORUM);
        world.run(3_000);

        restartWithoutRepairFrom(peer -> peer == world.node(2));
        assertThat(local().servesStrictReads(true)).isFalse();

        world.loses = message -> false;
        world.until(() -> local().health() == ReplicaHealth.HEALTHY);
    }

    @Test
    void a_salvaged_replica_without_peers_waits_for_an_operator() {
        start(1, BucketOptions.defaults());
        local().maintenance().onEntriesLost();
        world.until(() -> !local().maintenance().salvage(100));

        world.run(10_000);

        assertThat(local().health()).isEqualTo(ReplicaHealth.SALVAGED);
    }

    private Replica local() {
        return node.node.shards().owning(0).context.replicas().get(new ReplicaId(bucket.number(), 0));
    }

    private void restartWithoutRepairFrom(Predicate<WorldNode> silent) {
        node.crash();
        world.loses = message ->
                silent.test(message.from()) && (message.is(RepairMessage.class) || message.is(TransferMessage.class));
        node.start();
        world.run(10_000);
    }

    private void start(int size, BucketOptions options) {
        node.options = config -> config.with(NodeOptions.PARTITIONS, 1);
        world.cluster(size);
        bucket = node.bucket("b", options);
        replica = new ReplicaId(bucket.number(), 0);
        assertThat(node.put(bucket, "k", "v").failure).isNull();
        world.run(5_000);
    }

    private void damageFile() {
        node.storage.withLostEntries = List.of(replica);
        node.storage.delaysSalvage = true;
    }

    private void repairFile() {
        node.storage.withLostEntries = List.of();
        node.storage.delaysSalvage = false;
        world.run(10_000);
        assertThat(isQuarantined()).isFalse();
    }

    private void acceptLoss() {
        node.node.changeSubmitter().acceptLoss(bucket, OptionalInt.empty(), count -> {});
        world.run(100);
        assertThat(node.storage.acceptedLosses).containsExactly(replica);
    }

    private boolean isQuarantined() {
        return node.replicas().get(0).quarantined();
    }

    private static void corruptRecords(WorldNode damaged) {
        damaged.storage.entries(Space.RECORDS).values().forEach(value -> value[value.length / 2] ^= 4);
    }
}
