package io.whorl.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.model.LateWriteModel.LateWriteBug;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a write that has timed out spares newer values, and that each rule of the protocol is necessary. */
class LateWriteModelTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void no_pause_lets_a_write_replace_a_newer_value(boolean deletes) {
        ModelCheckResult result = ModelCheckResult.check(new LateWriteModel(deletes, LateWriteBug.NONE));
        assertThat(result.counterexample()).isEmpty();
        assertThat(result.states()).isGreaterThan(500);
    }

    private static String counterexample(boolean deletes, LateWriteBug bug) {
        return ModelCheckResult.check(new LateWriteModel(deletes, bug)).counterexample();
    }

    @Test
    void the_time_in_a_socket_must_count() {
        assertThat(counterexample(true, LateWriteBug.TIMEOUT_FROM_ARRIVAL))
                .containsSubsequence("SEND", "tick", "RECEIVE", "STORE", "is removed");
    }

    @Test
    void the_time_of_a_suspension_must_count() {
        assertThat(counterexample(true, LateWriteBug.SUSPENSION_NOT_COUNTED))
                .containsSubsequence("suspended tick", "STORE", "is removed");
    }

    @Test
    void the_timestamp_must_precede_the_check() {
        assertThat(counterexample(false, LateWriteBug.TIMESTAMP_AFTER_CHECK))
                .containsSubsequence("CHECK", "tick", "STORE", "higher timestamp");
    }

    @Test
    void the_second_step_needs_a_check_of_its_own() {
        assertThat(counterexample(true, LateWriteBug.SECOND_STEP_UNCHECKED))
                .containsSubsequence("the caller overwrites", "REPORT", "REMOVE", "is removed");
    }
}
