package io.whorl.core.repair.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.IndexField;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the moves of partitions in which most buckets are empty. */
class IdleReplicaMoveTest {

    private static final BucketOptions ONE_COPY =
            BucketOptions.builder().replicas(1).build();

    private final TestWorld world = new TestWorld(1);
    private final List<BucketDefinition> buckets = new ArrayList<>();
    private WorldNode owner;
    private WorldNode successor;

    @BeforeEach
    void start() {
        for (int i = 0; i < 2; i++) {
            world.node(i).options = config -> config.with(NodeOptions.PARTITIONS, 1);
        }
        List<WorldNode> nodes = world.cluster(2);
        for (int i = 0; i < 4; i++) {
            buckets.add(nodes.get(0).bucket("b" + i, ONE_COPY));
        }
        world.run(3_000);
        int first = nodes.get(0).replicas().isEmpty() ? 1 : 0;
        owner = nodes.get(first);
        successor = nodes.get(1 - first);
    }

    private void leave() {
        owner.change(new ClusterChange.Leave(owner.id()));
    }

    private boolean hasMoved() {
        return successor
                .node
                .state()
                .orElseThrow()
                .ring()
                .preferenceList(0)
                .get(0)
                .equals(successor.id());
    }

    private void awaitLeft() {
        world.until(() -> successor.node.state().orElseThrow().members().size() == 1);
    }

    @Test
    void empty_replicas_move_without_being_read() {
        int scans = owner.storage.scans + successor.storage.scans;

        leave();
        world.until(() -> owner.replicas().isEmpty());

        assertThat(successor.replicas()).hasSize(buckets.size());
        assertThat(owner.storage.scans + successor.storage.scans).isEqualTo(scans);
    }

    @Test
    void a_move_waits_for_a_bucket_with_data_among_empty_ones() {
        owner.put(buckets.get(2), "k", "v");
        world.loses = message -> message.is(RepairMessage.class) || message.is(TransferMessage.class);

        leave();
        world.run(10_000);

        assertThat(hasMoved()).isFalse();
        world.loses = message -> false;
        awaitLeft();
        assertThat(successor.values(buckets.get(2), "k", 1)).containsExactly("v");
        assertThat(owner.storage.entries(Space.RECORDS)).isEmpty();
    }

    @Test
    void a_bucket_that_the_source_cannot_report_does_not_count_as_empty() {
        owner.put(buckets.get(2), "k", "v");
        owner.storage.entries(Space.RECORDS).values().forEach(value -> value[value.length / 2] ^= 4);
        world.until(owner.read(buckets.get(2), "k", 1)::isDone);

        leave();
        world.run(10_000);

        assertThat(hasMoved()).isFalse();
    }

    @Test
    void the_first_write_of_a_bucket_may_come_during_its_move() {
        leave();
        world.until(() -> world.count(MoveMessage.SeenSetsResponse.class) > 0);

        assertThat(owner.put(buckets.get(3), "k", "v").failure).isNull();

        awaitLeft();
        assertThat(successor.values(buckets.get(3), "k", 1)).containsExactly("v");
    }

    @Test
    void what_the_repair_of_a_file_has_left_of_an_idle_replica_is_erased_with_it() {
        ReplicaId damaged = new ReplicaId(buckets.get(1).number(), 0);
        owner.storage.apply(new WriteBatch().put(Space.RECORDS, ReplicaKeys.record(damaged, new byte[1]), new byte[1]));
        owner.storage.withLostEntries = List.of(damaged);

        leave();
        awaitLeft();

        assertThat(owner.storage.entries(Space.RECORDS)).isEmpty();
    }

    @Test
    void queries_without_a_response_become_rare() {
        world.loses = message -> message.is(MoveMessage.SeenSetsResponse.class);

        leave();
        world.run(20_000);

        assertThat(world.count(MoveMessage.SeenSetsRequest.class)).isBetween(5L, 15L);
    }

    @Test
    void a_former_replica_is_loaded_after_a_restart_and_erased_only_then() {
        owner.put(buckets.get(2), "k", "v");
        world.run(3_000);
        leave();
        world.until(() ->
                !owner.node.state().orElseThrow().layout().formerReplicas().isEmpty());
        owner.kill();
        assertThat(owner.storage.entries(Space.RECORDS)).isNotEmpty();

        world.isolate(owner);
        owner.start();
        world.run(1_000);
        assertThat(owner.replicas()).anyMatch(replica -> !replica.records().isEmpty());
        world.heal();
        awaitLeft();

        assertThat(owner.storage.entries(Space.RECORDS)).isEmpty();
        assertThat(successor.values(buckets.get(2), "k", 1)).containsExactly("v");
    }

    @Test
    void a_dropped_bucket_takes_its_own_records_and_registers_with_it() {
        BucketDefinition registers = owner.bucket(
                "r", BucketOptions.builder().linearizable().replicas(1).build());
        buckets.forEach(bucket -> owner.put(bucket, "k", "v"));
        byte[] register = ReplicaKeys.register(new ReplicaId(registers.number(), 0), new byte[1]);
        owner.storage.apply(new WriteBatch().put(Space.META, register, new byte[1]));

        owner.change(new ClusterChange.DropBucket(registers.number()));
        owner.change(new ClusterChange.DropBucket(buckets.get(1).number()));
        world.run(1_000);

        assertThat(owner.storage.get(Space.META, register)).isNull();
        assertThat(owner.storage.entries(Space.RECORDS)).hasSize(buckets.size() - 1);
    }

    @Test
    void the_entries_of_an_index_are_erased_with_their_replica() {
        BucketDefinition bucket = buckets.get(2);
        world.until(owner.change(new ClusterChange.CreateIndex(bucket.number(), IndexField.number("")))::isDone);
        owner.put(bucket, "k", "v");
        world.run(3_000);
        ReplicaId replica = new ReplicaId(bucket.number(), 0);
        assertThat(ReplicaKeys.markedIndexes(owner.storage, replica)).isNotEmpty();

        leave();
        awaitLeft();

        assertThat(ReplicaKeys.markedIndexes(owner.storage, replica)).isEmpty();
    }
}
