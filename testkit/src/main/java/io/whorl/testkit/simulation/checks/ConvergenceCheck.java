package io.whorl.testkit.simulation.checks;

import io.whorl.core.node.shard.ReplicaSnapshot;
import io.whorl.core.node.shard.ReplicaSnapshot.SnapshotRecord;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.EffectiveQuorums;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.Violation;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks guarantee P4: all replicas of each partition are equal, and no obsolete data remains. If a replica node is
 * permanently lost, the other replicas must still be equal, but their dot logs may keep the entries that the lost node
 * lacks.
 */
public final class ConvergenceCheck {
    private final History history;
    private final ClusterState state;
    private final Map<NodeId, Map<ReplicaId, ReplicaSnapshot>> nodes;
    private final List<Violation> differences = new ArrayList<>();
    private final long now;

    /** @param nodes the replicas of each member that is not permanently lost */
    public ConvergenceCheck(
            History history, ClusterState state, Map<NodeId, Map<ReplicaId, ReplicaSnapshot>> nodes, long now) {
        this.history = history;
        this.state = state;
        this.nodes = nodes;
        this.now = now;
    }

    /** Returns everything that has not converged; empty if the cluster has settled. */
    public List<Violation> differences() {
        differences.clear();
        for (BucketDefinition bucket : state.buckets()) {
            for (int partition = 0; partition < state.ring().partitions(); partition++) {
                compare(new ReplicaId(bucket.number(), partition), replicaNodes(bucket, partition));
            }
            nodes.forEach((node, replicas) -> BoundCheck.excess(bucket, node, replicas)
                    .ifPresent(excess -> addDifference(Checker.OVER_BOUND, excess)));
        }
        new StableRingCheck(history.hostRegistry(), state, nodes, this::addDifference).check();
        for (SimulatedHost host : history.hostRegistry().surviving()) {
            for (StoredLayout.DecodedHint hint : history.hints().hintsOf(host)) {
                if (state.bucket(hint.replica().bucket()).isEmpty()) {
                    addDifference(Checker.STRAY_REPLICA, host + " keeps a hint of a bucket that was dropped: " + hint);
                } else if (nodes.containsKey(hint.target()) && !needsOperator(hint)) {
                    addDifference(
                            Checker.HINTS_LEFT,
                            host + " still keeps a hint for node " + hint.target() + ": key "
                                    + ReplicaHistory.text(hint.key()) + " of replica " + hint.replica() + ", "
                                    + hint.record());
                }
            }
        }
        return differences;
    }

    /**
     * Returns true if the hint's target replica stays quarantined until an operator intervenes, and therefore rejects
     * the hint.
     */
    private boolean needsOperator(StoredLayout.DecodedHint hint) {
        ReplicaSnapshot target = nodes.get(hint.target()).get(hint.replica());
        BucketDefinition bucket = state.bucket(hint.replica().bucket()).orElseThrow();
        long surviving = replicaNodes(bucket, hint.replica().partition()).stream()
                .filter(nodes::containsKey)
                .count();
        return target != null && target.quarantined() && !canBeRebuilt(hint.replica(), (int) surviving - 1);
    }

    private List<NodeId> replicaNodes(BucketDefinition bucket, int partition) {
        return state.ring().primaries(partition, bucket.options().replicas());
    }

    /**
     * Returns the replicas of one partition of a bucket in preference list order, without those on permanently lost
     * nodes.
     */
    public List<ReplicaSnapshot> replicas(BucketDefinition bucket, int partition) {
        ReplicaId id = new ReplicaId(bucket.number(), partition);
        return replicaNodes(bucket, partition).stream()
                .filter(nodes::containsKey)
                .map(node -> nodes.get(node).get(id))
                .toList();
    }

    private void addDifference(Checker checker, String detail) {
        differences.add(new Violation(checker, now, detail));
    }

    private void compare(ReplicaId id, List<NodeId> replicaNodes) {
        ReplicaSnapshot first = null;
        List<NodeId> surviving =
                replicaNodes.stream().filter(nodes::containsKey).toList();
        boolean complete = surviving.size() == replicaNodes.size();
        for (NodeId node : surviving) {
            ReplicaSnapshot replica = nodes.get(node).get(id);
            if (replica != null && replica.quarantined() && !canBeRebuilt(id, surviving.size() - 1)) {
                // This replica stays quarantined until an operator accepts the loss.
                continue;
            }
            if (replica == null || replica.quarantined()) {
                addDifference(
                        Checker.DIVERGED,
                        "node " + node + (replica == null ? " lacks" : " has quarantined") + " replica " + id);
                return;
            }
            DotSet left = replica.logged();
            if (complete && !left.isEmpty()) {
                addDifference(
                        Checker.LOG_LEFT,
                        "node " + node + " still has log entries " + left + " of replica " + id + "; seen "
                                + replica.seen() + ", durable " + replica.durable() + "; durable elsewhere "
                                + durableElsewhere(id, surviving, node));
            }
            if (first == null) {
                first = replica;
            } else {
                compare(first, replica, surviving.get(0), node);
            }
            checkLeftovers(replica, node);
        }
    }

    private List<String> durableElsewhere(ReplicaId id, List<NodeId> surviving, NodeId excludedNode) {
        return surviving.stream()
                .filter(node -> !node.equals(excludedNode))
                .map(node -> node + ": "
                        + (nodes.get(node).get(id) == null
                                ? "nothing"
                                : nodes.get(node).get(id).durable()))
                .toList();
    }

    /** Returns true if a quarantined replica can be rebuilt from the given number of peers. */
    private boolean canBeRebuilt(ReplicaId id, int peers) {
        BucketDefinition bucket = state.bucket(id.bucket()).orElseThrow();
        EffectiveQuorums slots =
                EffectiveQuorums.of(bucket.options(), state.members().size());
        return peers >= Math.min(slots.count() - slots.writeQuorum() + 1, slots.count() - 1);
    }

    private void compare(ReplicaSnapshot a, ReplicaSnapshot b, NodeId first, NodeId second) {
        if (!a.seen().equals(b.seen())) {
            addDifference(
                    Checker.DIVERGED,
                    "replica " + a.replica() + ": node " + first + " has seen " + a.seen() + ", node " + second + " "
                            + b.seen());
            return;
        }
        Map<byte[], Record> firstRecords = records(a);
        Map<byte[], Record> secondRecords = records(b);
        Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        keys.addAll(firstRecords.keySet());
        keys.addAll(secondRecords.keySet());
        for (byte[] key : keys) {
            Record firstRecord = firstRecords.getOrDefault(key, Record.empty());
            Record secondRecord = secondRecords.getOrDefault(key, Record.empty());
            KeyHistory events = history.replica(a.replica()).key(key);
            if (!history.expirationCheck()
                            .withoutExpired(events, firstRecord)
                            .siblings()
                            .equals(history.expirationCheck()
                                    .withoutExpired(events, secondRecord)
                                    .siblings())
                    || !coveredEvents(events, firstRecord, a.seen())
                            .equals(coveredEvents(events, secondRecord, b.seen()))) {
                addDifference(
                        Checker.DIVERGED,
                        "key " + ReplicaHistory.text(key) + " of replica " + a.replica() + ": node " + first + " has "
                                + firstRecord + ", node " + second + " has " + secondRecord + "; both have seen "
                                + a.seen());
            }
        }
    }

    private static Object coveredEvents(KeyHistory events, Record record, DotSet seen) {
        return events.eventsIn(record.fill(seen).history());
    }

    private static Map<byte[], Record> records(ReplicaSnapshot replica) {
        Map<byte[], Record> records = new TreeMap<>(Arrays::compareUnsigned);
        replica.records().forEach(entry -> records.put(entry.key(), entry.record()));
        return records;
    }

    /**
     * Checks guarantee P3: a record's context keeps only dots that the seen-set's bases cannot express, which are those
     * above a gap in an ended incarnation.
     */
    private void checkLeftovers(ReplicaSnapshot replica, NodeId node) {
        DotSet bases = replica.seen().bases();
        for (SnapshotRecord entry : replica.records()) {
            DotSet context = entry.record().context();
            boolean unstripped = !context.equals(context.minus(bases));
            if (unstripped || (context.isEmpty() && entry.record().siblings().isEmpty())) {
                addDifference(
                        Checker.BYTES_LEFT,
                        "key " + ReplicaHistory.text(entry.key()) + " of replica " + replica.replica() + " at node "
                                + node + " keeps " + context + " although the replica has seen " + replica.seen());
            }
        }
    }
}
