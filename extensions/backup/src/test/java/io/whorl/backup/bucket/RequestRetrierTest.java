package io.whorl.backup.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.NodeClosedException;
import io.whorl.api.Outcome;
import io.whorl.api.RequestInterruptedException;
import io.whorl.api.StorageFullException;
import io.whorl.api.WhorlException;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestRetrierTest {
    private final WhorlException lostInFlight = new NodeClosedException(Outcome.UNKNOWN, "the connection was lost");

    @Test
    void repeats_a_request_whose_member_stopped_before_it_responded() {
        assertThat(retryAfter(lostInFlight)).isEqualTo("done");
    }

    @Test
    void gives_up_when_the_callers_own_node_has_closed() {
        WhorlException closed = new NodeClosedException(Outcome.NOT_APPLIED, "this node is closing or closed");

        assertThatThrownBy(() -> retryAfter(lostInFlight, closed)).isSameAs(closed);
    }

    @Test
    void does_not_repeat_after_a_lasting_failure_or_an_interrupt() {
        for (WhorlException failure : List.of(
                new StorageFullException("full"), new RequestInterruptedException(Outcome.UNKNOWN, "interrupted"))) {
            assertThatThrownBy(() -> retryAfter(failure)).isSameAs(failure);
        }
    }

    private static String retryAfter(WhorlException... failures) {
        Iterator<WhorlException> remaining = List.of(failures).iterator();
        return RequestRetrier.retry(() -> {
            if (remaining.hasNext()) {
                throw remaining.next();
            }
            return "done";
        });
    }
}
