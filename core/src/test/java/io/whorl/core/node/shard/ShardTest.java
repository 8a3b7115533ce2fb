package io.whorl.core.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Writes that enter a shard share a storage batch, which is stored before any other task runs on the lane. */
class ShardTest {

    private final TestWorld world = new TestWorld(5);
    private WorldNode node;
    private BucketDefinition bucket;
    private int batchesBefore;

    @BeforeEach
    void startNodeWithOneLane() {
        world.node(0).lanes = 1;
        node = world.cluster(3).get(0);
        bucket = node.bucket("b", BucketOptions.defaults());
        world.run(3_000);
        batchesBefore = node.storage.batches();
    }

    private RecordingCallback<WriteResult> put(int key) {
        return node.write(bucket, "k" + key, Mutation.put(WorldNode.bytes("v"), 0), 0);
    }

    @Test
    void sixteen_concurrent_puts_share_one_storage_batch() {
        List<RecordingCallback<WriteResult>> puts =
                IntStream.range(0, 16).mapToObj(this::put).toList();
        world.until(() -> puts.stream().allMatch(RecordingCallback::isDone));
        assertThat(puts).allMatch(put -> put.failure == null);
        assertThat(node.storage.entries(Space.RECORDS)).hasSize(16);
        assertThat(node.storage.batches()).isEqualTo(batchesBefore + 1);
    }

    @Test
    void a_task_between_two_puts_finds_the_first_stored() {
        List<Integer> storedCounts = new ArrayList<>();
        put(1);
        node.node
                .shards()
                .owning(0)
                .afterCommit(() ->
                        storedCounts.add(node.storage.entries(Space.RECORDS).size()));
        world.until(put(2)::isDone);
        assertThat(storedCounts).containsExactly(1);
    }

    @Test
    void after_a_stop_only_tasks_that_a_caller_waits_for_run() {
        List<String> ran = new ArrayList<>();
        node.close();
        node.node.shards().owning(0).afterCommit(() -> ran.add("after commit"));
        node.node.shards().owning(0).runEvenIfStopped(() -> ran.add("even if stopped"));
        world.run(10);
        assertThat(ran).containsExactly("even if stopped");
    }

    @Test
    void a_changed_replica_becomes_durable_without_an_explicit_sync() {
        for (int i = 1; i <= 2; i++) {
            Replica replica = node.node.shards().owning(0).replicas.get(new ReplicaId(bucket.number(), 0));
            replica.write(WorldNode.bytes("k"), Mutation.put(WorldNode.bytes("v"), 0), i);
            world.run(200);
            assertThat(replica.durable().size()).isEqualTo(i);
        }
    }
}
