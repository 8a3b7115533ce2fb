package io.whorl.core.register;

import static io.whorl.core.register.ScriptedRegisterHost.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Outcome;
import io.whorl.core.feature.register.RegisterOperation;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.RegisterMessage.RegisterWriterRequest;
import io.whorl.core.message.RegisterMessage.RegisterWriterResponse;
import io.whorl.core.message.RegisterMessage.RegisterWriterStatus;
import io.whorl.core.message.consensus.RegisterAge;
import io.whorl.core.message.consensus.RegisterAttributes;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a caller learns from the responses to its attempts. The test plays the writer. */
class RegisterChangeTest extends ScriptedRegisterFixture {
    private static final byte[] KEY = {1};
    private static final RegisterAttributes EXPIRING = RegisterAttributes.of(false, 1_000_000);
    private static final RegisterOperation PUT =
            new RegisterOperation(KEY, RegisterOperationType.PUT_IF_ABSENT, 5, 1, KEY, false, 7, 0);

    private RecordingCallback<RegisterResult> call;

    @BeforeEach
    void silenceWriters() {
        first.losesMessages = true;
        second.losesMessages = true;
        changeSlots(slot(first));
    }

    @ParameterizedTest
    @CsvSource({"UNABLE, no majority", "REFUSED, busy", "REFUSED, older transactions have reserved the register"})
    void a_rejection_proves_nothing_about_an_earlier_attempt(RegisterWriterStatus status, String detail) {
        begin(PUT);
        assertThat(rejectAll(status, detail)).isEqualTo(Outcome.NOT_APPLIED);

        begin(PUT.asRetry());
        assertThat(rejectAll(status, detail)).isEqualTo(Outcome.UNKNOWN);

        begin(PUT);
        respond(RegisterWriterStatus.LOST, "", null, 0);
        assertThat(rejectAll(status, detail)).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void an_attempt_on_a_former_writer_may_have_been_applied() {
        begin(PUT);
        changeSlots(slot(second), slot(first));
        world.run(200);
        respond(RegisterWriterStatus.LOST, "", null, 0);
        world.run(200);
        respond(RegisterWriterStatus.STANDS, "", KEY, 9);

        assertThat(call.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(incoming.sent).hasSize(2);
    }

    @Test
    void a_retry_is_not_applied_only_if_the_writer_knows_every_change_since_its_bound() {
        begin(PUT.asRetry());
        respond(RegisterWriterStatus.STANDS, "", KEY, PUT.after());
        assertThat(call.result.applied()).isFalse();

        begin(PUT.asRetry());
        respond(RegisterWriterStatus.STANDS, "", KEY, PUT.after() + 1);
        assertThat(call.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void a_put_that_is_repeated_after_a_removal_keeps_its_expiry_and_its_deadline() {
        begin(PUT.sparingLock());
        world.run(100);
        respond(RegisterWriterStatus.STANDS, "", null, 9);

        assertThat(lastRequest().expected()).isEqualTo(9);
        assertThat(lastRequest().attributes()).isEqualTo(EXPIRING);
        assertThat(lastRequest().sparesLock()).isTrue();
        assertThat(lastRequest().timeoutNanos()).isEqualTo(WorldNode.TIMEOUT - world.now());
        assertThat(rejectAll(RegisterWriterStatus.UNABLE, "no majority")).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void a_put_with_a_fixed_bound_is_not_repeated_after_a_removal() {
        begin(PUT.withFixedBound(5));
        respond(RegisterWriterStatus.STANDS, "", null, 9);

        assertThat(call.result.applied()).isFalse();
    }

    private void begin(RegisterOperation operation) {
        call = new RecordingCallback<>();
        incoming.service.begin(operation.toCommand(PARTITION, world.now() + WorldNode.TIMEOUT, EXPIRING), call);
    }

    /** Lets most of the timeout pass, as a reservation does, and then rejects each attempt at once. */
    private Outcome rejectAll(RegisterWriterStatus status, String detail) {
        world.run(4_000);
        world.until(() -> {
            respond(status, detail, null, 0);
            return call.isDone();
        });
        return call.failure.outcome();
    }

    private RegisterWriterRequest lastRequest() {
        return (RegisterWriterRequest) incoming.sent.get(incoming.sent.size() - 1);
    }

    private void respond(RegisterWriterStatus status, String detail, byte[] value, long version) {
        incoming.service.onMessage(
                first.self(),
                1,
                new RegisterWriterResponse(
                        lastRequest().request(),
                        PARTITION,
                        status,
                        version,
                        value,
                        detail,
                        RegisterAge.UNKNOWN,
                        version,
                        RegisterAttributes.NONE));
    }
}
