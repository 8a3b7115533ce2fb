package io.whorl.backup.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.WhorlClient;
import io.whorl.api.NodeClosedException;
import io.whorl.api.Outcome;
import io.whorl.api.RequestInterruptedException;
import io.whorl.api.StorageFullException;
import io.whorl.api.WhorlException;
import io.whorl.testkit.TestCluster;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestRetrierTest {
    private final WhorlException lostInFlight = new NodeClosedException(Outcome.UNKNOWN, "the connection was lost");

    private Object caller = "an application's wrapper";

    @Test
    void a_rejection_by_a_closing_member_is_repeated_until_the_client_itself_is_closed() {
        WhorlException rejection = new NodeClosedException(Outcome.NOT_APPLIED, "this node is closing or closed");
        try (TestCluster cluster = TestCluster.start(1)) {
            try (WhorlClient client = cluster.client()) {
                caller = client;
                assertThat(retryAfter(rejection)).isEqualTo("done");
            }
            assertThatThrownBy(() -> retryAfter(rejection)).isSameAs(rejection);
        }
    }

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

    private String retryAfter(WhorlException... failures) {
        Iterator<WhorlException> remaining = List.of(failures).iterator();
        return RequestRetrier.retry(caller, () -> {
            if (remaining.hasNext()) {
                throw remaining.next();
            }
            return "done";
        });
    }
}
