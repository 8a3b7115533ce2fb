package io.whorl.docs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the example in the page about the simulator. */
@Tag("slow")
@Tag("background")
class SimulationExamplesTest {
    @Test
    void a_merge_function_can_be_simulated() {
        assertThat(SimulationExamples.merge()).isNotEmpty();
    }
}
