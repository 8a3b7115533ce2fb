package io.whorl.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

/** The class path of this module has no scenarios, like that of an application. */
class SimulationMainTest {
    @Test
    void every_seed_runs_the_protocol() {
        assertThat(SimulationMain.simulationsFor(7, 2))
                .extracting(Simulation::command)
                .containsExactly("mvn -q -Psimulate -Dseed=7", "mvn -q -Psimulate -Dseed=8");
    }

    @Test
    void the_request_for_a_scenario_says_how_to_run_it() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Simulation.seed(1).scenario("lock").run())
                .withMessageContainingAll("the class path has no scenarios", "mvn -q -Psimulate -Dscenario=lock");
    }
}
