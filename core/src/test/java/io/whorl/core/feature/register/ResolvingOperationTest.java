package io.whorl.core.feature.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.feature.transaction.StepReply;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.consensus.RegisterAge;
import io.whorl.core.message.consensus.RegisterAttributes;
import io.whorl.core.ring.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests an operation that meets an intent. It has no context, so an attempt to resolve the intent fails. */
class ResolvingOperationTest {
    @Test
    void a_renewal_or_release_ignores_the_intent_that_an_older_writer_returns() {
        for (GetPurpose purpose : List.of(GetPurpose.RENEW, GetPurpose.RELEASE)) {
            RegisterCommand command = new RegisterOperation(
                            new byte[1], RegisterOperationType.GET, purpose.code(), 1, null, false)
                    .withPriority(5)
                    .toCommand(new ReplicaId(1, 0), 0, RegisterAttributes.NONE);
            List<StepReply> replies = new ArrayList<>();

            new ResolvingOperation(null, command, StepReply.callback(replies::add))
                    .onSuccess(new RegisterResult(
                            false, 3, new byte[1], RegisterAge.UNKNOWN, RegisterAttributes.of(true, 0)));

            assertThat(replies).hasSize(1);
            assertThat(replies.get(0).result().value()).isNull();
        }
    }
}
