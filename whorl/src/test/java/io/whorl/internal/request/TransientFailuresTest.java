package io.whorl.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.AccessDeniedException;
import io.whorl.api.ChangeRefusedException;
import io.whorl.api.NodeClosedException;
import io.whorl.api.Outcome;
import io.whorl.api.RequestTimedOutException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransientFailuresTest {
    @Test
    void a_change_may_succeed_after_a_refusal_or_a_timeout() {
        assertThat(List.of(new ChangeRefusedException("a member is down"), new RequestTimedOutException(0, 1, "late")))
                .allMatch(TransientFailures::mayChangeLater);
    }

    @Test
    void a_change_is_not_put_off_for_a_missing_right_or_a_closed_node() {
        assertThat(List.of(
                        new AccessDeniedException("no right"), new NodeClosedException(Outcome.NOT_APPLIED, "closed")))
                .noneMatch(TransientFailures::mayChangeLater);
    }
}
