package io.whorl.testkit.simulation.checks;

import io.whorl.core.node.shard.ReplicaSnapshot;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Layout;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Space;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks the ring after the cluster has settled. No slot is moving, the members are exactly the nodes in service, each
 * partition has as many replicas as the cluster's size allows, and only its replica nodes store its data.
 */
final class StableRingCheck {
    private final HostRegistry hostRegistry;
    private final ClusterState state;
    private final Map<NodeId, Map<ReplicaId, ReplicaSnapshot>> nodes;
    private final ViolationSink sink;

    /** Receives the violations. */
    interface ViolationSink {
        void report(Checker checker, String detail);
    }

    StableRingCheck(
            HostRegistry hostRegistry,
            ClusterState state,
            Map<NodeId, Map<ReplicaId, ReplicaSnapshot>> nodes,
            ViolationSink sink) {
        this.hostRegistry = hostRegistry;
        this.state = state;
        this.nodes = nodes;
        this.sink = sink;
    }

    void check() {
        checkMembers();
        Layout layout = state.layout();
        if (hostRegistry.hasNoLostHosts()
                && (layout.target().isPresent()
                        || !layout.moves().isEmpty()
                        || !layout.formerReplicas().isEmpty()
                        || !layout.resizes().isEmpty())) {
            sink.report(
                    Checker.MOVES_LEFT,
                    "epoch " + state.epoch() + " is not stable: moves " + layout.moves() + ", former replicas "
                            + layout.formerReplicas() + ", bucket resizes "
                            + layout.resizes() + (layout.target().isPresent() ? ", and a target ring" : ""));
        }
        for (BucketDefinition bucket : state.buckets()) {
            for (int partition = 0; partition < state.ring().partitions(); partition++) {
                List<NodeId> readers = state.slots(bucket, partition).readers();
                int expected =
                        Math.min(bucket.options().replicas(), state.members().size());
                if (hostRegistry.hasNoLostHosts() && readers.stream().distinct().count() != expected) {
                    sink.report(
                            Checker.MOVES_LEFT,
                            "partition " + partition + " of " + bucket + " has replica nodes " + readers
                                    + " instead of " + expected);
                }
            }
        }
        for (SimulatedHost host : hostRegistry.surviving()) {
            checkStrayReplicas(host);
        }
    }

    private void checkMembers() {
        Set<NodeId> expected = new TreeSet<>();
        for (SimulatedHost host : hostRegistry.inService()) {
            if (host.id() != null) {
                expected.add(host.id());
            }
        }
        Set<NodeId> members = new TreeSet<>();
        for (Member member : state.members()) {
            members.add(member.id());
            if (member.status() != Member.MembershipStatus.ACTIVE) {
                SimulatedHost host = hostRegistry.hostOf(member.id());
                sink.report(
                        Checker.MOVES_LEFT,
                        "member " + member + " is still " + member.status() + "; " + host + " keeps "
                                + (host == null
                                        ? "nothing"
                                        : host.disk()
                                                .range(Space.HINTS, new byte[0], null)
                                                .size())
                                + " hints");
            }
        }
        if (!members.equals(expected)) {
            sink.report(Checker.MOVES_LEFT, "members are " + members + " instead of " + expected);
        }
    }

    /** Checks that the host stores no data of replicas that it does not own, or of dropped buckets. */
    private void checkStrayReplicas(SimulatedHost host) {
        Set<ReplicaId> stored = new TreeSet<>();
        for (Space space : List.of(Space.RECORDS, Space.DOTS)) {
            host.disk().range(space, new byte[0], null).keySet().forEach(key -> stored.add(StoredLayout.replica(key)));
        }
        host.disk().range(Space.META, new byte[0], null).keySet().forEach(key -> {
            if (StoredLayout.isCopyOfCheckpoint(key)) {
                stored.add(StoredLayout.replicaOfCheckpoint(key));
            }
        });
        stored.addAll(nodes.getOrDefault(host.id(), Map.of()).keySet());
        for (ReplicaId replica : stored) {
            boolean ownsReplica = state.bucket(replica.bucket())
                    .filter(bucket -> state.slots(bucket, replica.partition()).isWriter(host.id()))
                    .isPresent();
            if (!ownsReplica) {
                sink.report(
                        Checker.STRAY_REPLICA,
                        host + " (node " + host.id() + ") has data of replica " + replica + ", whose replica nodes are "
                                + state.bucket(replica.bucket())
                                        .map(bucket -> state.slots(bucket, replica.partition())
                                                .writers()
                                                .toString())
                                        .orElse("none, because its bucket was dropped"));
            }
        }
    }
}
