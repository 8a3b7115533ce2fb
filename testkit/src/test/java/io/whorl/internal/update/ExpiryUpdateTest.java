package io.whorl.internal.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.CausalContext;
import io.whorl.api.NodeClosedException;
import io.whorl.api.Outcome;
import io.whorl.api.WhorlException;
import io.whorl.internal.update.UpdateStep.SendStep;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ExpiryUpdateTest extends UpdateStepFixture {

    @Test
    void a_touch_that_fails_after_its_first_sibling_has_an_unknown_outcome() {
        withBucket(() -> {
            CausalContext absent = bucket.fetch(KEY).context();
            bucket.put(KEY, "a", absent);
            bucket.put(KEY, "b", absent);
            ExpiryUpdate touch = new ExpiryUpdate(view, view.encoding().key(KEY), Duration.ofHours(1));
            UpdateStep<Boolean> firstWrite = take(touch.begin(touch.enqueue(() -> {})));
            SendStep<?, Boolean> secondRead = (SendStep<?, Boolean>) take(firstWrite);

            assertThatThrownBy(() -> secondRead.onFailure(new NodeClosedException(Outcome.NOT_APPLIED, "a test")))
                    .hasMessageContaining("only some siblings were written")
                    .isInstanceOfSatisfying(
                            WhorlException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
        });
    }
}
