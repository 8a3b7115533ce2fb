package io.whorl.core.repair.retirement;

import io.whorl.core.message.RetirementMessage.FreezeReport;
import io.whorl.core.message.RetirementMessage.ReplicaFingerprint;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.version.ByteWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The members' reports about a set of incarnations, and the verdict that follows from them. Immutable.
 *
 * @param state the state whose members are queried
 * @param reports the reports received so far
 */
record RetirementSurvey(ClusterState state, Map<NodeId, FreezeReport> reports) {
    /** The result of comparing the reports. */
    enum SurveyVerdict {
        /** Some member has not responded yet. */
        WAITING,
        /** All replicas of each partition have seen the same dots, and no node has hints from these incarnations. */
        EQUAL,
        /** Some replicas differ, or some member could not report. */
        UNEQUAL
    }

    RetirementSurvey {
        reports = Collections.unmodifiableMap(new TreeMap<>(reports));
    }

    static RetirementSurvey of(ClusterState state) {
        return new RetirementSurvey(state, new TreeMap<>());
    }

    /** Returns the survey with a member's report added. Reports from non-members are ignored. */
    RetirementSurvey with(NodeId from, FreezeReport report) {
        if (state.member(from).isEmpty()) {
            return this;
        }
        Map<NodeId, FreezeReport> updated = new TreeMap<>(reports);
        updated.put(from, report);
        return new RetirementSurvey(state, updated);
    }

    /** Returns the members that have not responded. */
    List<NodeId> missing() {
        return state.members().stream()
                .map(member -> member.id())
                .filter(member -> !reports.containsKey(member))
                .toList();
    }

    /** Returns true if the incarnation is the current one of a member that has responded. */
    boolean isAlive(long incarnation) {
        return reports.values().stream().anyMatch(report -> report.incarnation() == incarnation);
    }

    /** Returns a hash of all that the replicas have reported. */
    long digest() {
        ByteWriter out = new ByteWriter();
        for (FreezeReport report : reports.values()) {
            out.i64(report.incarnation())
                    .i64(report.fingerprints().stream()
                            .mapToLong(ReplicaFingerprint::fingerprint)
                            .sum());
        }
        return KeyHash.of(out.toByteArray());
    }

    SurveyVerdict verdict() {
        if (reports.values().stream().anyMatch(report -> !report.complete())) {
            return SurveyVerdict.UNEQUAL;
        }
        if (reports.size() < state.members().size()) {
            return SurveyVerdict.WAITING;
        }
        Map<NodeId, Map<ReplicaId, Long>> seen = new TreeMap<>();
        reports.forEach((member, report) -> {
            Map<ReplicaId, Long> fingerprints = new TreeMap<>();
            for (ReplicaFingerprint entry : report.fingerprints()) {
                fingerprints.put(entry.replica(), entry.fingerprint());
            }
            seen.put(member, fingerprints);
        });
        for (BucketDefinition bucket : state.buckets()) {
            for (int partition = 0; partition < state.ring().partitions(); partition++) {
                ReplicaId id = new ReplicaId(bucket.number(), partition);
                long distinct = state.replicaNodes(bucket, partition).stream()
                        .map(node ->
                                seen.getOrDefault(node, Collections.emptyMap()).getOrDefault(id, 0L))
                        .distinct()
                        .count();
                if (distinct > 1) {
                    return SurveyVerdict.UNEQUAL;
                }
            }
        }
        return SurveyVerdict.EQUAL;
    }
}
