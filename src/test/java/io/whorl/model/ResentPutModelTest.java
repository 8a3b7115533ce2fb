package io.whorl.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.model.ResentPutModel.ResendRule;
import org.junit.jupiter.api.Test;

/** Shows why a put that a sick coordinator may have stored is not sent to another one. */
class ResentPutModelTest {
    private static String counterexample(ResendRule rule, boolean crashes, boolean delays) {
        return ModelCheckResult.check(new ResentPutModel(rule, crashes, delays)).counterexample();
    }

    @Test
    void a_put_that_is_never_resent_stays_deleted() {
        assertThat(counterexample(ResendRule.NEVER, true, true)).isEmpty();
    }

    @Test
    void asking_the_other_replicas_misses_a_copy_that_is_stored_and_not_sent() {
        assertThat(counterexample(ResendRule.AFTER_ASKING, false, false))
                .containsSubsequence("stores", "resent", "deletes", "sends", "is back");
    }

    @Test
    void withdrawal_is_safe_without_crashes_and_delays() {
        assertThat(counterexample(ResendRule.WITH_WITHDRAWAL, false, false)).isEmpty();
    }

    @Test
    void a_crash_prevents_the_withdrawal() {
        assertThat(counterexample(ResendRule.WITH_WITHDRAWAL, true, false))
                .containsSubsequence("stores", "crashes", "resent", "deletes", "anti-entropy", "is back");
    }

    @Test
    void a_copy_that_is_on_its_way_cannot_be_withdrawn() {
        assertThat(counterexample(ResendRule.WITH_WITHDRAWAL, false, true))
                .containsSubsequence("sends", "resent", "deletes", "arrives", "is back");
    }
}
