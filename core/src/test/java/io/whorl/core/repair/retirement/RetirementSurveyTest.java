package io.whorl.core.repair.retirement;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.RetirementMessage.FreezeReport;
import io.whorl.core.message.RetirementMessage.ReplicaFingerprint;
import io.whorl.core.repair.retirement.RetirementSurvey.SurveyVerdict;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Actors may be retired when every member has reported, and all replicas of each partition agree. */
class RetirementSurveyTest {
    private final ClusterState state = state();
    private final ReplicaId replica = new ReplicaId(state.buckets().get(0).number(), 3);
    private final List<NodeId> replicaNodes = state.replicaNodes(state.buckets().get(0), replica.partition());

    @Test
    void waits_for_every_member() {
        RetirementSurvey survey = RetirementSurvey.of(state);
        for (Member member : state.members()) {
            assertThat(survey.verdict()).isEqualTo(SurveyVerdict.WAITING);
            assertThat(survey.missing()).contains(member.id());
            survey = survey.with(member.id(), report(true, 5));
        }
        assertThat(survey.verdict()).isEqualTo(SurveyVerdict.EQUAL);
        assertThat(survey.missing()).isEmpty();
    }

    @Test
    void one_replica_that_differs_or_is_missing_makes_the_reports_unequal() {
        assertThat(all(replicaNodes.get(1), report(true, 6)).verdict()).isEqualTo(SurveyVerdict.UNEQUAL);
        FreezeReport emptyReport = new FreezeReport(1, 0, 77, true, List.of());
        assertThat(all(replicaNodes.get(2), emptyReport).verdict()).isEqualTo(SurveyVerdict.UNEQUAL);
        NodeId other = state.members().stream()
                .map(Member::id)
                .filter(member -> !replicaNodes.contains(member))
                .findFirst()
                .orElseThrow();
        assertThat(all(other, emptyReport).verdict()).isEqualTo(SurveyVerdict.EQUAL);
    }

    @Test
    void a_member_that_cannot_report_decides_the_survey_at_once() {
        assertThat(RetirementSurvey.of(state)
                        .with(replicaNodes.get(0), report(false, 5))
                        .verdict())
                .isEqualTo(SurveyVerdict.UNEQUAL);
    }

    @Test
    void ignores_non_members_and_recognizes_live_incarnations() {
        RetirementSurvey survey = RetirementSurvey.of(state).with(new NodeId(99), report(false, 5));
        assertThat(survey.verdict()).isEqualTo(SurveyVerdict.WAITING);
        assertThat(survey.with(replicaNodes.get(0), report(true, 5)).isAlive(77))
                .isTrue();
        assertThat(survey.isAlive(77)).isFalse();
    }

    private RetirementSurvey all(NodeId outlier, FreezeReport outlierReport) {
        RetirementSurvey survey = RetirementSurvey.of(state);
        for (Member member : state.members()) {
            survey = survey.with(member.id(), member.id().equals(outlier) ? outlierReport : report(true, 5));
        }
        return survey;
    }

    private FreezeReport report(boolean valid, long fingerprint) {
        return new FreezeReport(1, 0, 77, valid, List.of(new ReplicaFingerprint(replica, fingerprint)));
    }

    private static ClusterState state() {
        List<Member> members = new ArrayList<>();
        for (int i = 1; i <= 4; i++) {
            members.add(Member.of(new NodeId(i), new Address("n" + i, 1)));
        }
        return ClusterState.bootstrap(new ClusterId(1), "shop", members, 8, List.of())
                .after(new ClusterChange.CreateBucket("b", BucketOptions.defaults()))
                .state();
    }
}
