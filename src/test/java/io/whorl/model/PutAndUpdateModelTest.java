package io.whorl.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.model.PutAndUpdateModel.PutAndUpdateBug;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a put needs no leader to be ordered with updates, and that each rule is needed for that. */
class PutAndUpdateModelTest {
    @Test
    void a_put_and_concurrent_updates_give_the_result_of_one_order() {
        ModelCheckResult result = ModelCheckResult.check(new PutAndUpdateModel(3, PutAndUpdateBug.NONE));

        assertThat(result.counterexample()).isEmpty();
        assertThat(result.states()).isGreaterThan(1_000);
    }

    @ParameterizedTest
    @CsvSource({
        "NO_LATE_REPORT, The key has the result of neither order",
        "NO_FENCE, An update has merged the put with an older value",
        "UNEXAMINED_MERGED, An update has merged the put with an older value",
        "READ_FROM_ONE, The put removes a later update"
    })
    void no_rule_can_be_left_out(PutAndUpdateBug bug, String violation) {
        assertThat(ModelCheckResult.check(new PutAndUpdateModel(2, bug)).counterexample())
                .endsWith(violation + "\n");
    }
}
