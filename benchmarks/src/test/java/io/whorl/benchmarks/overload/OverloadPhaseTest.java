package io.whorl.benchmarks.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OverloadPhaseTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLISECOND = 1_000_000L;

    private static OverloadPhase phase(int seconds, int accepted, long nanos, int rejected) {
        OverloadPhase phase = new OverloadPhase("test", new RequestSchedule(0, 100), seconds);
        for (int second = 0; second < seconds; second++) {
            OutcomeStats outcomes = phase.at(second * SECOND);
            for (int i = 0; i < accepted; i++) {
                outcomes.recordOffered();
                outcomes.recordSuccess(nanos);
            }
            for (int i = 0; i < rejected; i++) {
                outcomes.recordOffered();
                outcomes.recordRejection(MILLISECOND);
            }
        }
        return phase;
    }

    @Test
    void counts_an_outcome_in_its_completion_second_and_late_ones_in_the_last_second() {
        OverloadPhase phase = new OverloadPhase("test", new RequestSchedule(0, 100), 2);
        phase.at(SECOND - 1).recordSuccess(1);
        phase.at(SECOND).recordTimeout();
        phase.at(5 * SECOND).recordFailure();
        assertThat(phase.second(0).acceptedCount()).isEqualTo(1);
        assertThat(phase.second(0).timedOutCount()).isZero();
        assertThat(phase.second(1).timedOutCount()).isEqualTo(1);
        assertThat(phase.second(1).otherFailureCount()).isEqualTo(1);
    }

    @Test
    void sums_and_percentiles_cover_all_seconds() {
        OverloadPhase phase = new OverloadPhase("test", new RequestSchedule(0, 100), 2);
        for (int i = 1; i <= 100; i++) {
            phase.at(i % 2 * SECOND).recordSuccess(i * MILLISECOND);
        }
        OutcomeStats combined = phase.from(0);
        assertThat(combined.acceptedCount()).isEqualTo(100);
        assertThat(combined.acceptedMillis(50)).isCloseTo(50, within(1.0));
        assertThat(combined.acceptedMillis(99)).isCloseTo(99, within(1.5));
        assertThat(phase.acceptedPerSecondFrom(0)).isEqualTo(50);
        assertThat(phase.from(1).acceptedCount()).isEqualTo(50);
    }

    @Test
    void a_cluster_that_sheds_excess_load_and_recovers_meets_all_requirements() {
        PutAudit.PutAuditResult cleanAudit = new PutAudit.PutAuditResult(10, 0, 10, 0);
        List<OverloadRequirement> requirements = OverloadRequirement.evaluate(
                0.9,
                phase(6, 50, MILLISECOND, 0),
                phase(6, 90, 100 * MILLISECOND, 210),
                phase(6, 50, MILLISECOND, 0),
                cleanAudit);
        assertThat(requirements).allMatch(OverloadRequirement::isMet);
    }

    @Test
    void latencies_of_the_first_four_seconds_of_an_overload_are_not_judged() {
        OverloadPhase normal = phase(6, 50, MILLISECOND, 0);
        OverloadPhase overloaded = phase(6, 90, 100 * MILLISECOND, 210);
        PutAudit.PutAuditResult cleanAudit = new PutAudit.PutAuditResult(10, 0, 10, 0);
        IntStream.range(0, 50).forEach(i -> overloaded.second(3).recordSuccess(SECOND));
        assertThat(unmetRequirements(normal, overloaded, normal, cleanAudit)).isEmpty();
        IntStream.range(0, 50).forEach(i -> overloaded.second(4).recordSuccess(SECOND));
        assertThat(unmetRequirements(normal, overloaded, normal, cleanAudit)).containsExactly(3);
    }

    @Test
    void reports_each_requirement_that_is_not_met() {
        OverloadPhase normal = phase(6, 50, MILLISECOND, 0);
        OverloadPhase overloaded = phase(6, 90, 100 * MILLISECOND, 210);
        PutAudit.PutAuditResult cleanAudit = new PutAudit.PutAuditResult(10, 0, 10, 0);
        assertThat(unmetRequirements(normal, phase(6, 70, MILLISECOND, 0), normal, cleanAudit))
                .containsExactly(0);
        OverloadPhase slow = phase(6, 90, 600 * MILLISECOND, 210);
        assertThat(unmetRequirements(normal, slow, normal, cleanAudit)).containsExactly(3);

        assertThat(unmetRequirements(normal, overloaded, phase(6, 40, MILLISECOND, 10), cleanAudit))
                .containsExactly(4);
        assertThat(unmetRequirements(normal, overloaded, phase(6, 50, 50 * MILLISECOND, 0), cleanAudit))
                .containsExactly(4);
        assertThat(unmetRequirements(normal, overloaded, normal, new PutAudit.PutAuditResult(10, 1, 10, 0)))
                .containsExactly(2);
        assertThat(unmetRequirements(normal, overloaded, normal, new PutAudit.PutAuditResult(10, 0, 10, 1)))
                .containsExactly(2);
        overloaded.second(0).recordTimeout();
        assertThat(unmetRequirements(normal, overloaded, normal, cleanAudit)).containsExactly(3);
    }

    private static List<Integer> unmetRequirements(
            OverloadPhase before, OverloadPhase overloaded, OverloadPhase after, PutAudit.PutAuditResult cleanAudit) {
        List<OverloadRequirement> requirements = OverloadRequirement.evaluate(
                overloaded.acceptedPerSecondFrom(0) / 100, before, overloaded, after, cleanAudit);
        return IntStream.range(0, requirements.size())
                .filter(i -> !requirements.get(i).isMet())
                .boxed()
                .toList();
    }
}
