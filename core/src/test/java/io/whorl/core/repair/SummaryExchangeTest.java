package io.whorl.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.meter.Counter;
import io.whorl.core.repair.RepairTestCluster.RepairTestNode;
import io.whorl.core.repair.RepairTestCluster.SentRepairMessage;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.DotSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the summaries that two nodes exchange: they contain only changes, and none is sent if nothing has changed. */
class SummaryExchangeTest {
    private static final int PARTITIONS = 64;
    private RepairTestCluster cluster = new RepairTestCluster(2, PARTITIONS);
    private RepairTestNode a;
    private RepairTestNode b;

    private void start() {
        cluster.start();
        a = cluster.sides.get(0);
        b = cluster.sides.get(1);
    }

    @Test
    void an_unreplicated_write_is_pulled_and_then_traffic_stops() {
        start();
        a.put(3, "k", "v");
        cluster.run(6);
        assertConverged("a write");
        assertThat(cluster.count(TransferMessage.Pull.class)).isOne();
        assertThat(a.replica(3).logged().isEmpty()).isTrue();
        int before = cluster.sent.size();
        cluster.run(50);
        assertThat(since(before)).isEmpty();
    }

    @Test
    void nodes_with_equal_seen_sets_exchange_only_fingerprints_on_reconnect() {
        start();
        for (int i = 0; i < PARTITIONS; i++) {
            a.put(i, "k" + i, "v");
            b.put(i, "l" + i, "v");
        }
        cluster.run(10);
        int before = cluster.sent.size();
        b.crash();
        b.start();
        cluster.run(0.5);
        b.connect(a);
        cluster.run(10);

        assertThat(deltaCount(since(before))).isZero();
        assertThat(since(before)).noneMatch(item -> item.is(TransferMessage.Pull.class));
        assertThat(since(before)).as("one request and one response each way").hasSize(4);
        for (ReplicaId replica : b.replicas.keySet()) {
            assertThat(b.repair.isCaughtUp(replica, a.id)).isTrue();
            assertThat(a.repair.isCaughtUp(replica, b.id)).isTrue();
        }
    }

    @Test
    void a_brief_disconnect_causes_no_traffic() {
        start();
        a.put(1, "k", "v");
        cluster.run(6);
        int before = cluster.sent.size();
        a.disconnect(b);
        cluster.run(3);
        a.connect(b);
        cluster.run(10);
        assertThat(since(before)).isEmpty();
    }

    @Test
    void writes_that_are_replicated_in_time_are_never_pulled() {
        start();
        for (int round = 0; round < 50; round++) {
            for (int i = 0; i < PARTITIONS; i++) {
                a.put(i, "k", "v" + round);
                replicate(i, "k");
            }
            cluster.run(0.3);
        }
        cluster.run(5);
        assertThat(cluster.count(TransferMessage.Pull.class)).isZero();
        assertThat(cluster.count(RepairMessage.Summary.class))
                .as("one per round and node, plus the initial ones")
                .isLessThanOrEqualTo(2 * (15 + 5 + 2));
        assertConverged("replicated");
    }

    @Test
    void a_peer_that_was_not_ready_gets_the_summary_again_after_sending_its_own() {
        start();
        cluster.run(3);
        b.kill();
        a.put(7, "k", "v");
        cluster.run(1);
        cluster.loses = item -> true;
        b.start();
        b.connect(a);
        b.repair.onDisconnected(a.id);
        cluster.run(0.9);
        cluster.loses = item -> false;
        cluster.run(0.2);
        assertThat(b.replica(7).seen()).isEqualTo(a.replica(7).seen());
    }

    @Test
    void a_summary_contains_only_new_dots() {
        start();
        for (int i = 0; i < 500; i++) {
            a.put(0, "k" + i, "v");
        }
        cluster.run(6);
        int before = cluster.sent.size();
        a.put(0, "k", "v");
        cluster.run(6);
        since(before).stream()
                .filter(item -> item.message() instanceof RepairMessage.Summary)
                .flatMap(item -> ((RepairMessage.Summary) item.message()).sections().stream())
                .flatMap(section -> section.deltas().stream())
                .forEach(delta -> assertThat(delta.seen().size()).isLessThanOrEqualTo(1));
    }

    @Test
    void a_failed_replication_is_repaired_before_the_next_round() {
        start();
        cluster.run(5.1);
        a.put(7, "k", "v");
        a.repair.onReplicationFailed(b.id, new ReplicaId(cluster.bucket.number(), 7));
        cluster.run(0.3);
        assertThat(b.replica(7).seen()).isEqualTo(a.replica(7).seen());
    }

    /** The nodes reach a slot change differently: one has missed an epoch, or sees the other as a new replica node. */
    @Test
    void a_node_that_resets_a_peer_at_a_slot_change_gets_its_summary_again() {
        cluster = new RepairTestCluster(3, PARTITIONS);
        start();
        RepairTestNode c = cluster.sides.get(2);
        a.disconnect(c);
        b.disconnect(c);
        a.put(7, "k", "v");
        cluster.run(6);
        assertThat(b.replica(7).logged().isEmpty()).as("the third lacks it").isFalse();

        ReplicaId id = new ReplicaId(cluster.bucket.number(), 7);
        TreeSet<NodeId> none = new TreeSet<>();
        TreeSet<NodeId> onlyA = new TreeSet<>(List.of(a.id));
        TreeSet<NodeId> onlyB = new TreeSet<>(List.of(b.id));
        b.repair.setPeers(id, new ReplicaPeers(onlyA, onlyA, onlyA, onlyA));
        cluster.run(1.5);
        a.repair.setPeers(id, new ReplicaPeers(onlyB, onlyB, onlyB, none));
        cluster.run(6);
        assertThat(a.replica(7).logged().isEmpty()).isTrue();
        assertThat(b.replica(7).logged().isEmpty()).isTrue();
        int before = cluster.sent.size();
        cluster.run(50);
        assertThat(since(before)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_slot_change_leaves_the_other_partitions_of_its_section_at_rest(boolean isPeerBehind) {
        start();
        a.put(7, "k", "v");
        a.put(7 + RepairMessage.SECTIONS, "k", "v");
        cluster.run(10);
        b.epochOffset = isPeerBehind ? -cluster.state.epoch() : 0;

        changeSlots(a, b, 7, false);
        a.repair.onSlotsChanged(Set.of(b.id));
        cluster.run(0.1);

        assertThat(a.repair.activeReplicas())
                .contains(a.replica(7))
                .doesNotContain(a.replica(7 + RepairMessage.SECTIONS));
        b.epochOffset = 0;
        cluster.run(10);
        assertThat(a.repair.activeReplicas()).doesNotContain(a.replica(7));
    }

    /** A summary says that everything is durable only if no replica of its section has unsynced writes. */
    @Test
    void a_peer_that_has_reset_its_state_learns_the_durable_dots_again_in_a_busy_section() {
        start();
        a.put(7, "k", "v");
        cluster.run(10);
        a.storage.holdsSyncs = true;
        a.put(7 + RepairMessage.SECTIONS, "k", "v");
        cluster.run(10);

        changeSlots(b, a, 7, true);
        changeSlots(a, b, 7, false);
        cluster.run(10);

        assertThat(b.repair.exchanges(b.replica(7).id()))
                .singleElement()
                .matches(exchange -> exchange.marks().peerDurable().size() == 1);
    }

    private static void changeSlots(RepairTestNode node, RepairTestNode peer, int partition, boolean resetsPeer) {
        Set<NodeId> peers = Set.of(peer.id);
        node.repair.setPeers(
                node.replica(partition).id(), new ReplicaPeers(peers, peers, peers, resetsPeer ? peers : Set.of()));
    }

    @Test
    void replicas_of_a_new_bucket_cost_nothing_until_something_is_written() {
        start();
        a.put(3, "k", "v");
        cluster.run(6);
        int before = cluster.sent.size();
        BucketDefinition another =
                new BucketDefinition(cluster.bucket.number() + 1, "another", cluster.bucket.options());
        a.openReplicas(another, true);
        b.openReplicas(another, true);
        cluster.run(6);
        assertThat(since(before)).isEmpty();

        Replica written = a.replicas.get(new ReplicaId(another.number(), 3));
        written.write(RepairTestCluster.bytes("k"), Mutation.put(RepairTestCluster.bytes("v"), 0), 1);
        cluster.run(6);
        Replica there = b.replicas.get(written.id());
        assertThat(there.seen()).isEqualTo(written.seen());
        assertThat(written.logged().isEmpty()).isTrue();
        assertThat(there.logged().isEmpty()).isTrue();
    }

    /** One node learns of the bucket only after the other has stored a write. */
    @Test
    void a_peer_receives_a_write_once_it_learns_of_the_bucket() {
        start();
        cluster.run(6);
        BucketDefinition another =
                new BucketDefinition(cluster.bucket.number() + 1, "another", cluster.bucket.options());
        a.openReplicas(another, true);
        Replica written = a.replicas.get(new ReplicaId(another.number(), 3));
        written.write(RepairTestCluster.bytes("k"), Mutation.put(RepairTestCluster.bytes("v"), 0), 1);
        cluster.run(4);
        b.openReplicas(another, true);
        cluster.run(6);
        assertThat(b.replicas.get(written.id()).seen()).isEqualTo(written.seen());
        assertThat(written.logged().isEmpty()).isTrue();
    }

    @Test
    void a_reset_replica_exchanges_full_summaries_and_pulls_again() {
        start();
        a.put(7, "k", "v");
        cluster.run(6);
        ReplicaId id = new ReplicaId(cluster.bucket.number(), 7);
        assertThat(b.repair.isCaughtUp(id, a.id)).isTrue();
        b.repair.resetReplica(id);
        assertThat(b.repair.isCaughtUp(id, a.id)).isFalse();
        cluster.run(5);
        assertThat(b.repair.isCaughtUp(id, a.id)).isTrue();
        b.put(7, "l", "v");
        cluster.run(5);
        assertThat(b.replica(7).logged().isEmpty())
                .as("the peer's durable dots are known again")
                .isTrue();
        assertConverged("after the reset");
    }

    @Test
    void verification_pulls_from_a_peer_that_seems_to_have_nothing_new() {
        start();
        cluster.loses = item -> item.from() == a && item.message() instanceof RepairMessage.Summary;
        b.put(7, "mine", "v");
        cluster.run(3);
        a.put(7, "k", "v");
        cluster.run(3);
        ReplicaId id = new ReplicaId(cluster.bucket.number(), 7);
        b.repair.resetReplica(id);
        cluster.run(5);
        assertThat(b.repair.isCaughtUp(id, a.id)).isTrue();
        assertThat(b.replica(7).seen().containsAll(a.replica(7).seen())).isTrue();
    }

    @Test
    void verification_retries_after_a_rejection() {
        cluster.bytesPerSecond = 1;
        cluster.batchBytes = 1;
        start();
        b.put(7, "mine", "v");
        ReplicaId id = new ReplicaId(cluster.bucket.number(), 7);
        a.put(7, "k", "v");
        cluster.loses = item -> item.message() instanceof TransferMessage.Pull;
        b.repair.resetReplica(id);
        cluster.run(3);
        cluster.loses = item -> false;
        b.repair.onResponse(a.id, rejection(id));
        cluster.run(200);
        assertThat(b.repair.isCaughtUp(id, a.id)).isTrue();
    }

    private ReplicaMessage.RequestRejected rejection(ReplicaId id) {
        long requestId = cluster.sent.stream()
                .filter(item -> item.from() == b && item.is(TransferMessage.Pull.class))
                .mapToLong(item -> ((TransferMessage.Pull) item.message()).request())
                .max()
                .orElseThrow();
        return new ReplicaMessage.RequestRejected(requestId, id, RejectionReason.IN_DOUBT, "not yet");
    }

    @Test
    void status_reports_the_divergence_of_two_replicas() {
        start();
        cluster.run(3);
        cluster.loses = item -> item.message() instanceof TransferMessage.PullResponse;
        a.put(7, "k", "v");
        a.put(7, "l", "v");
        cluster.run(3);
        RepairStatus status = b.repair.status().get(7);
        assertThat(status.replica()).isEqualTo(new ReplicaId(cluster.bucket.number(), 7));
        assertThat(status.behind()).isEqualTo(2);
        assertThat(status.ahead()).isZero();
        assertThat(a.repair.status().get(7).ahead()).isEqualTo(2);
        assertThat(b.count(Counter.REPAIR_PULLS)).isPositive();
    }

    @Test
    @Tag("slow")
    void replicas_converge_and_traffic_stops_despite_message_loss_and_restarts() {
        long pushed = 0;
        for (int seed = 0; seed < 60; seed++) {
            cluster = new RepairTestCluster(3, 1 << (seed % 6));
            cluster.batchBytes = seed % 2 == 0 ? 1 << 20 : 200;
            cluster.dotLogLimit = seed % 3 == 0 ? 5 : 1_000;
            start();
            injectFaults(new SplittableRandom(seed));
            for (RepairTestNode side : cluster.sides) {
                cluster.sides.stream().filter(other -> other != side).forEach(side::connect);
            }
            cluster.loses = item -> false;
            cluster.delays = () -> new long[] {0};
            cluster.run(80);
            assertConverged("seed " + seed);
            pushed += cluster.count(RepairMessage.Push.class);
            int before = cluster.sent.size();
            cluster.run(20);
            assertThat(since(before)).as("seed %d", seed).isEmpty();
            for (RepairTestNode side : cluster.sides) {
                int of = seed;
                side.replicas
                        .values()
                        .forEach(replica -> assertThat(replica.logged().size())
                                .as(
                                        "seed %d, %s of %s: seen %s, durable %s, %s",
                                        of, replica.id(), side, replica.seen(), replica.durable(), side.repair.status())
                                .isZero());
            }
        }
        assertThat(pushed).as("pushed records that no peer would have pulled").isPositive();
    }

    private void injectFaults(SplittableRandom random) {
        cluster.loses = item -> random.nextInt(4) == 0;
        cluster.delays = () -> new long[] {
            random.nextInt(3) == 0 ? random.nextLong(3 * RepairTestCluster.INTERVAL) : 0,
            random.nextInt(5) == 0 ? random.nextLong(10 * RepairTestCluster.INTERVAL) : -1
        };
        for (int step = 0; step < 150; step++) {
            RepairTestNode side = cluster.sides.get(random.nextInt(3));
            RepairTestNode other = cluster.sides.get(random.nextInt(3));
            int dice = random.nextInt(100);
            if (side.incarnation == 0) {
                side.start();
                cluster.sides.stream().filter(item -> item != side).forEach(side::connect);
            } else if (dice < 60) {
                String key = "k" + random.nextInt(20);
                int partition = random.nextInt(cluster.state.ring().partitions());
                if (random.nextInt(3) == 0) {
                    side.delete(partition, key);
                } else {
                    side.put(partition, key, "v" + step);
                }
            } else if (dice < 70) {
                readRepair(side, other, random);
            } else if (dice < 73) {
                side.crash();
            } else if (dice < 80 && other != side) {
                side.disconnect(other);
            } else if (dice < 90 && other != side) {
                side.connect(other);
            } else {
                cluster.run(random.nextDouble());
            }
        }
        cluster.sides.stream().filter(side -> side.incarnation == 0).forEach(RepairTestNode::start);
    }

    /** Copies a record from one replica to another without announced dots, as read repair does. */
    private void readRepair(RepairTestNode from, RepairTestNode to, SplittableRandom random) {
        if (from.incarnation != 0 && to.incarnation != 0) {
            int partition = random.nextInt(cluster.state.ring().partitions());
            byte[] key = RepairTestCluster.bytes("k" + random.nextInt(20));
            to.replica(partition)
                    .receive(List.of(new IncomingRecord(
                            key, from.replica(partition).excerpt(key).filled(), DotSet.empty())));
        }
    }

    private void replicate(int partition, String key) {
        Replica from = a.replica(partition);
        b.replica(partition)
                .receive(List.of(new IncomingRecord(
                        RepairTestCluster.bytes(key),
                        from.excerpt(RepairTestCluster.bytes(key)).filled(),
                        from.seen())));
    }

    private List<SentRepairMessage> since(int before) {
        return cluster.sent.subList(before, cluster.sent.size());
    }

    private static long deltaCount(List<SentRepairMessage> messages) {
        return messages.stream()
                .filter(item -> item.message() instanceof RepairMessage.Summary)
                .flatMap(item -> ((RepairMessage.Summary) item.message()).sections().stream())
                .mapToLong(section -> section.deltas().size())
                .sum();
    }

    private void assertConverged(String description) {
        for (int partition = 0; partition < cluster.state.ring().partitions(); partition++) {
            TreeSet<String> views = new TreeSet<>();
            for (RepairTestNode side : cluster.sides) {
                Replica replica = side.replica(partition);
                StringBuilder view = new StringBuilder().append(replica.seen());
                replica.repair()
                        .page(null, Integer.MAX_VALUE)
                        .entries()
                        .forEach(item -> view.append('\n')
                                .append(new String(item.key(), java.nio.charset.StandardCharsets.UTF_8))
                                .append(item.record().siblings())
                                .append(item.record().context()));
                views.add(view.toString());
            }
            assertThat(views).as(description).hasSize(1);
        }
    }
}
