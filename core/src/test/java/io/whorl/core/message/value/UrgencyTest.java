package io.whorl.core.message.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UrgencyTest {

    @Test
    void a_record_without_a_waiting_caller_is_less_urgent_than_a_replicated_write() {
        assertThat(replicate(0).urgency()).isEqualTo(Urgency.REPAIR);
        assertThat(replicate(5).urgency()).isEqualTo(Urgency.CALLER);
    }

    private static ReplicaMessage replicate(long timeoutNanos) {
        return new ReplicaMessage.Replicate(
                1, new ReplicaId(1, 1), 2, new byte[1], Record.empty(), DotSet.empty(), DotSet.empty(), timeoutNanos);
    }

    @Test
    void requests_of_callers_are_shed_last() {
        assertThat(Stream.of(Urgency.values()).map(Urgency::percent).toList()).isSorted();
        assertThat(Urgency.CALLER.percent()).isEqualTo(100);
    }
}
