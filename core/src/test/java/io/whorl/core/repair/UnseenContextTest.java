package io.whorl.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.NodeEvent;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.Message;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.node.shard.ReplicaSnapshot;
import io.whorl.core.node.shard.ReplicaSnapshot.SnapshotRecord;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.TestWorld.SentMessage;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.Record;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A record's context may contain dots that are in no seen-set, because their coordinator has lost those writes. Values
 * that such a context superseded on one replica must be removed on the others too, although no comparison of seen-sets
 * reveals the difference.
 */
class UnseenContextTest {
    private final TestWorld world = new TestWorld(9);

    @Test
    void a_delete_that_only_a_read_repair_has_carried_reaches_every_replica() {
        List<WorldNode> nodes = lostDelete();
        world.run(20_000);

        assertConverged(nodes);
        assertThat(nodes.get(1).replicas().stream()
                        .mapToLong(entry -> siblings(entry))
                        .sum())
                .as("the delete took effect where it was read, and so everywhere")
                .isZero();
    }

    @Test
    void a_node_survives_a_damaged_record_that_it_reads_for_a_connecting_peer() {
        List<WorldNode> nodes = lostDelete();
        world.run(20_000);
        nodes.get(2).kill();
        corruptRecords(nodes.get(1));

        nodes.get(2).start();

        assertRebuilds(nodes.get(1), 1);
    }

    @Test
    void a_node_survives_a_second_damaged_replica_that_the_recovery_of_the_first_reads() {
        WorldNode damaged = lostDelete().get(1);
        world.holds = message -> message.from() == damaged && message.is(RepairMessage.Push.class);
        // The same key has the same partition, and so the same lane.
        BucketDefinition other = damaged.bucket("other", BucketOptions.defaults());
        damaged.put(other, "k", "v");
        world.until(() -> !world.held.isEmpty());
        world.holds = message -> false;
        // A rejected push is due again as soon as anything starts a round.
        SentMessage sent = world.held.get(0);
        RepairMessage.Push push = (RepairMessage.Push) sent.envelope().message();
        Message rejection =
                new ReplicaMessage.RequestRejected(push.request(), push.replica(), RejectionReason.IN_DOUBT, "");
        damaged.receive(
                sent.to(),
                new Envelope(damaged.node.incarnation(), sent.envelope().epoch(), rejection));
        world.run(1);
        corruptRecords(damaged);

        damaged.read(other, "k", 2);

        assertRebuilds(damaged, 2);
        assertThat(damaged.values(other, "k", 3)).containsExactly("v");
    }

    @Test
    void traffic_stops_after_the_lost_delete_has_spread() {
        lostDelete();
        world.run(20_000);
        int before = world.sent.size();
        world.run(60_000);

        assertThat(world.sent.subList(before, world.sent.size())).noneMatch(AntiEntropyTest.REPAIR);
    }

    /**
     * Node A deletes a key, only B learns of it through read repair, and then A loses its last batches. B is left with
     * a record that has no values and the delete's dot, C still has the value, and all seen-sets are equal.
     */
    private List<WorldNode> lostDelete() {
        world.node(0).options =
                config -> config.withNanos(NodeOptions.SYNC_INTERVAL, 3_600_000 * TestWorld.MILLISECOND);
        List<WorldNode> nodes = world.cluster(3);
        WorldNode a = nodes.get(0);
        WorldNode b = nodes.get(1);
        WorldNode c = nodes.get(2);
        BucketDefinition bucket = b.bucket("b", BucketOptions.defaults());
        world.run(100);
        b.put(bucket, "k", "v");
        world.run(20_000);
        int synced = a.storage.batches();

        world.loses = message -> isRepair(message)
                || message.is(ReplicaMessage.Replicate.class)
                        && !((ReplicaMessage.Replicate) message.envelope().message())
                                .announced()
                                .isEmpty();
        a.write(bucket, "k", Mutation.delete(), 1);
        world.run(5);
        world.loses = message -> isRepair(message) || message.from() == c || message.to() == c;
        assertThat(a.values(bucket, "k", 2)).isEmpty();
        world.run(20);
        a.kill();
        a.storage = a.storage.after(synced);
        world.loses = message -> false;
        a.start();
        return nodes;
    }

    private static void corruptRecords(WorldNode node) {
        node.storage.entries(Space.RECORDS).values().forEach(value -> value[value.length / 2] ^= 4);
    }

    private void assertRebuilds(WorldNode node, int replicas) {
        world.run(30_000);
        assertThat(node.stopReason).isNull();
        assertThat(node.events)
                .filteredOn(NodeEvent.ReplicaInDoubt.class::isInstance)
                .hasSize(replicas);
        assertThat(node.replicas()).noneMatch(ReplicaSnapshot::quarantined);
    }

    private static boolean isRepair(SentMessage message) {
        return message.is(TransferMessage.Pull.class) || message.is(TransferMessage.PullResponse.class);
    }

    private static long siblings(ReplicaSnapshot replica) {
        return replica.records().stream()
                .mapToLong(entry -> entry.record().siblings().size())
                .sum();
    }

    private static void assertConverged(List<WorldNode> nodes) {
        List<String> views = new ArrayList<>();
        for (WorldNode node : nodes) {
            StringBuilder view = new StringBuilder();
            for (ReplicaSnapshot replica : node.replicas()) {
                view.append(replica.replica()).append(replica.seen());
                for (SnapshotRecord entry : replica.records()) {
                    Record record = entry.record();
                    view.append('\n').append(record.siblings()).append(record.context());
                }
            }
            views.add(view.toString());
        }
        assertThat(views.get(1)).isEqualTo(views.get(0));
        assertThat(views.get(2)).isEqualTo(views.get(0));
    }
}
