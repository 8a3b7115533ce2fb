package io.whorl.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.model.HandoverModel.HandoverBug;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that updates keep one order through a restart, and that each rule of the handover is needed for that. */
class HandoverModelTest {
    @Test
    void each_update_builds_on_the_one_before_whichever_node_receives_it() {
        ModelCheckResult result = ModelCheckResult.check(new HandoverModel(3, HandoverBug.NONE));

        assertThat(result.counterexample()).isEmpty();
        assertThat(result.states()).isGreaterThan(10_000);
    }

    @ParameterizedTest
    @CsvSource({
        "NO_CLAIM, Two updates have the same result",
        "EARLY_GRANT, Two updates have the same result",
        "NO_CATCH_UP, Two updates have the same result",
        "GRANTS_OUTLIVE_CLOSE, Two updates have the same result",
        "NO_PRIORITY, The claims wait for ever"
    })
    void no_rule_can_be_left_out(HandoverBug bug, String violation) {
        assertThat(ModelCheckResult.check(new HandoverModel(2, bug)).counterexample())
                .endsWith(violation + "\n");
    }
}
