package io.whorl.core.feature.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.consensus.RegisterAttributes;
import io.whorl.core.ring.ReplicaId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegisterOperationTest {
    private static final RegisterOperation PUT = new RegisterOperation(
            new byte[1], RegisterOperationType.PUT_IF_ABSENT, 1, 2, new byte[1], true, 3, 4, true, true, 5);

    @Test
    void setting_one_property_keeps_all_others() {
        assertThat(List.of(
                        PUT.asRetry(),
                        PUT.sparingLock(),
                        PUT.withFixedBound(1),
                        PUT.withPriority(5),
                        PUT.withVersions(1, 3)))
                .containsOnly(PUT);
    }

    @Test
    void a_change_that_has_met_an_intent_keeps_its_condition() {
        RegisterCommand repeated =
                PUT.toCommand(new ReplicaId(1, 0), 0, RegisterAttributes.NONE).unappliedUpTo(9);

        assertThat(repeated.operation().expected()).isEqualTo(PUT.expected());
        assertThat(repeated.lowerBound()).isEqualTo(9);
    }
}
