package io.whorl.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.NodeEvent;
import io.whorl.api.Outcome;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.state.RebalanceProgress;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A full disk rejects writes, and has no other effect on the node. */
class FullDiskTest {
    private final TestWorld world = new TestWorld(1);

    @Test
    void a_node_with_a_full_disk_rejects_a_write_and_accepts_it_once_there_is_space() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        nodes.get(0).put(bucket, "k", "old");

        nodes.get(0).storage.full = true;
        RecordingCallback<WriteResult> put = nodes.get(0).put(bucket, "k", "new");
        assertThat(put.failure.kind()).isEqualTo(FailureType.STORAGE_FULL);
        assertThat(put.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(nodes.get(0).values(bucket, "k", 3)).containsExactly("old");

        nodes.get(0).storage.full = false;
        assertThat(nodes.get(0).put(bucket, "k", "new").failure).isNull();
        assertThat(nodes.get(1).values(bucket, "k", 3)).containsExactly("new");
    }

    @Test
    void a_replica_with_a_full_disk_does_not_count_toward_the_quorum_and_catches_up_later() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);

        nodes.get(2).storage.full = true;
        for (int i = 0; i < 10; i++) {
            assertThat(nodes.get(0).put(bucket, "k" + i, "v").failure).isNull();
        }
        world.run(10_000);
        nodes.get(2).storage.full = false;
        world.run(10_000);

        for (int i = 0; i < 10; i++) {
            assertThat(nodes.get(2).values(bucket, "k" + i, 1)).containsExactly("v");
        }
    }

    @Test
    void a_node_with_a_full_disk_keeps_running() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        nodes.get(1).storage.full = true;
        nodes.get(0).put(bucket, "k", "v");
        world.run(60_000);
        nodes.get(1).storage.full = false;
        world.run(10_000);
        assertThat(nodes.get(1).values(bucket, "k", 1)).containsExactly("v");
        assertThat(nodes.get(1).put(bucket, "k", "w").failure).isNull();
    }

    @Test
    void a_node_starts_with_a_full_disk_and_serves_reads() {
        WorldNode node = world.cluster(3).get(0);
        BucketDefinition bucket = node.bucket("b", BucketOptions.defaults());
        world.run(100);
        node.put(bucket, "k", "v");
        node.kill();
        // The reserve of a full disk still takes the number of the new incarnation.
        node.onTransportStart = sink -> node.storage.full = true;

        node.start();
        world.until(() -> node.ready);

        assertThat(node.values(bucket, "k", 1)).containsExactly("v");
    }

    @Test
    @Tag("slow")
    void a_join_completes_whenever_the_new_nodes_disk_is_full_for_a_while() {
        for (int batches = 0; batches < 120; batches += 7) {
            TestWorld trial = new TestWorld(batches);
            WorldNode member = trial.cluster(3).get(0);
            member.bucket("registers", BucketOptions.builder().linearizable().build());
            WorldNode joiner = trial.node(3).contacts(member);
            joiner.start();
            trial.until(() -> joiner.ready);
            joiner.storage.remainingBatches = batches;
            trial.run(10_000);

            joiner.storage.remainingBatches = Integer.MAX_VALUE;
            joiner.storage.full = false;
            trial.run(60_000);

            assertThat(RebalanceProgress.slotsLeft(member.node.state().orElseThrow()))
                    .as("slots left if the disk fills after %d batches", batches)
                    .isZero();
        }
    }

    @Test
    void reports_a_full_disk_once_and_free_space_once() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        WorldNode full = nodes.get(1);
        full.storage.full = true;
        for (int i = 0; i < 20; i++) {
            nodes.get(0).put(bucket, "k" + i, "v");
        }
        world.run(5_000);
        assertThat(full.events)
                .filteredOn(NodeEvent.StorageFull.class::isInstance)
                .hasSize(1);
        int pulls = countPulls(full);
        world.run(30_000);
        assertThat(countPulls(full))
                .as("the node pulls no data that it cannot store")
                .isEqualTo(pulls);
        full.storage.full = false;
        world.run(10_000);
        assertThat(full.events)
                .filteredOn(NodeEvent.StorageHasSpace.class::isInstance)
                .hasSize(1);
        for (int i = 0; i < 20; i++) {
            assertThat(full.values(bucket, "k" + i, 1)).containsExactly("v");
        }
    }

    private int countPulls(WorldNode node) {
        return (int) world.sent.stream()
                .filter(message -> message.from() == node && message.is(TransferMessage.Pull.class))
                .count();
    }
}
