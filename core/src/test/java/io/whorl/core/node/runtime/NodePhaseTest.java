package io.whorl.core.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class NodePhaseTest {
    @Test
    void a_node_signs_off_only_after_it_has_handed_over_its_data() {
        assertThat(phasesBefore(NodePhase.SIGNING_OFF)).containsExactly(NodePhase.HANDED_OVER);
    }

    @Test
    void a_node_that_has_not_completed_its_handover_does_not_take_its_removal_for_a_leave() {
        assertThat(phasesBefore(NodePhase.LEFT))
                .doesNotContain(NodePhase.HANDING_OVER, NodePhase.CLOSING, NodePhase.WINDING_DOWN);
    }

    @Test
    void only_a_closing_node_winds_down_and_it_can_resume_its_handover() {
        assertThat(phasesBefore(NodePhase.WINDING_DOWN)).containsExactly(NodePhase.CLOSING);
        assertThat(phasesBefore(NodePhase.CLOSING)).contains(NodePhase.WINDING_DOWN);
    }

    @Test
    void every_node_that_may_have_data_can_begin_to_close_with_a_handover() {
        assertThat(phasesBefore(NodePhase.CLOSING))
                .contains(NodePhase.JOINING, NodePhase.MEMBER, NodePhase.LEAVING, NodePhase.HANDING_OVER);
    }

    @ParameterizedTest
    @EnumSource(names = {"REMOVED", "STOPPED"})
    void a_node_that_has_ended_stays_in_its_phase(NodePhase phase) {
        assertThat(NodePhase.values()).noneMatch(phase::mayEnter);
    }

    @Test
    void no_late_event_takes_a_close_back() {
        assertThat(Stream.of(NodePhase.MEMBER, NodePhase.LEAVING, NodePhase.HANDING_OVER)
                        .flatMap(NodePhaseTest::phasesBefore))
                .containsOnly(NodePhase.JOINING, NodePhase.MEMBER, NodePhase.HANDING_OVER);
    }

    @Test
    void a_handover_that_begins_during_the_join_outlasts_the_admission() {
        assertThat(NodePhase.JOINING.mayEnter(NodePhase.HANDING_OVER)).isTrue();
        assertThat(NodePhase.HANDING_OVER.mayEnter(NodePhase.MEMBER)).isFalse();
    }

    @Test
    void only_a_member_without_data_has_handed_over() {
        assertThat(NodePhase.values())
                .filteredOn(NodePhase::hasHandedOver)
                .containsExactly(NodePhase.HANDED_OVER, NodePhase.SIGNING_OFF);
    }

    private static Stream<NodePhase> phasesBefore(NodePhase next) {
        return Stream.of(NodePhase.values()).filter(phase -> phase.mayEnter(next));
    }
}
