package io.whorl.core.feature.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Outcome;
import io.whorl.core.feature.register.LockMarker;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.feature.transaction.TransactionContext.ReadMode;
import io.whorl.core.message.consensus.RegisterAttributes;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.ring.TransactionBucket;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A commit of one write, at one of whose swaps the test intervenes. */
class TransactionCoordinatorTest extends TransactionFixture {
    private static final StepReply LOST =
            new StepReply(null, Failure.of(FailureType.TIMED_OUT, Outcome.UNKNOWN, "the response was lost"));

    /** The swaps of a commit, in their order. */
    private enum CommitStep {
        BEGIN,
        PREPARE,
        DECIDE,
        FINISH
    }

    private record HeldSwap(
            RegisterAddress address, ObservedVersion expected, SwapContent content, Consumer<StepReply> reply) {}

    private final RecordingCallback<CommitResult> commit = new RecordingCallback<>();
    private final List<TransactionEntry> entries = new ArrayList<>();
    private TransactionCoordinator coordinator;
    private HeldSwap held;
    private int swaps;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fails_if_a_register_that_it_has_only_read_has_changed_and_changed_back(boolean wasAbsent) {
        RegisterAddress other = RegisterAddress.of(bucket.number(), new byte[1]);
        SwapContent original = wasAbsent ? SwapContent.ABSENT : VALUE;
        set(other, original);
        entries.add(new TransactionEntry(
                bucket.number(),
                bucket.fingerprint(),
                other.key().bytes(),
                ObservedVersion.of(inspect(other)),
                false,
                null,
                0));
        commitUntil(CommitStep.PREPARE);

        set(other, wasAbsent ? VALUE : SwapContent.ABSENT);
        set(other, original);
        respond(applyHeld());

        assertCommitted(false);
    }

    @Test
    void fails_if_a_backup_closes_the_gate_before_the_intents_are_stored() {
        commitUntil(CommitStep.PREPARE);

        set(RegisterAddress.of(bucket.number(), TransactionBucket.gateKey()), VALUE);
        respond(applyHeld());

        assertCommitted(false);
        assertThat(commit.result.paused()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fails_if_a_reader_has_aborted_it(boolean isResponseLost) {
        commitUntil(CommitStep.DECIDE);

        assertThat(read(ReadMode.RESOLVE)).isNull();
        respond(isResponseLost ? LOST : applyHeld());

        assertCommitted(false);
    }

    @Test
    void learns_from_its_record_that_a_decision_without_a_response_was_applied() {
        commitUntil(CommitStep.DECIDE);

        applyHeld();
        respond(LOST);

        assertCommitted(true);
    }

    @Test
    void has_an_unknown_outcome_if_the_response_is_lost_and_the_record_is_gone() {
        commitUntil(CommitStep.DECIDE);
        applyHeld();
        TransactionSweeper.takeOver(context, held.address(), () -> {});
        world.run(100);

        respond(LOST);

        assertThat(commit.result).isNull();
        assertThat(commit.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void has_an_unknown_outcome_only_if_its_node_stops_after_sending_the_decision(boolean isSent) {
        commitUntil(isSent ? CommitStep.DECIDE : CommitStep.PREPARE);

        coordinator.abandon(FailureType.TIMED_OUT, "the node stops");

        assertThat(commit.failure.outcome()).isEqualTo(isSent ? Outcome.UNKNOWN : Outcome.NOT_APPLIED);
    }

    @Test
    void keeps_its_record_while_a_committed_intent_remains() {
        commitUntil(CommitStep.FINISH);

        respond(LOST);

        assertCommitted(true);
    }

    @Test
    void removes_an_intent_whose_response_was_lost() {
        commitUntil(CommitStep.PREPARE);

        applyHeld();
        respond(LOST);

        assertThat(commit.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(read(ReadMode.INSPECT)).isNull();
    }

    @Test
    void keeps_the_expiry_of_the_value_that_it_replaces() {
        RegisterAttributes expiring = context.attributesFor(60_000);
        set(register, new SwapContent(new byte[1], expiring));

        commitUntil(CommitStep.FINISH);
        respond(applyHeld());

        assertCommitted(true);
        assertThat(inspect(register).attributes()).isEqualTo(expiring);
    }

    @Test
    void does_not_replace_a_lock() {
        byte[] lock = ByteBuffer.allocate(LockMarker.LOCK_BYTES)
                .putLong(LockMarker.LOCK_BYTES - Long.BYTES, LockMarker.VALUE)
                .array();
        set(register, new SwapContent(lock, RegisterAttributes.NONE));

        commitUntil(CommitStep.FINISH);

        assertThat(read(ReadMode.RESOLVE)).isEqualTo(lock);
        assertThat(commit.failure.detail()).contains("lock");
    }

    private void commitUntil(CommitStep step) {
        entries.add(new TransactionEntry(
                bucket.number(), bucket.fingerprint(), KEY, null, true, VALUE.value(), RegisterAttributes.KEEP_EXPIRY));
        coordinator = new TransactionCoordinator(
                holding(step), bucket.number(), entries, false, 0, world.now() + 4 * WorldNode.TIMEOUT, commit);
        coordinator.begin(List.of());
        world.run(100);
    }

    @SuppressWarnings("unchecked")
    private TransactionContext holding(CommitStep step) {
        return (TransactionContext) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {TransactionContext.class}, (proxy, method, args) -> {
                    if (!method.getName().equals("swap") || swaps++ != step.ordinal()) {
                        return method.invoke(context, args);
                    }
                    held = new HeldSwap(
                            (RegisterAddress) args[0], (ObservedVersion) args[1], (SwapContent) args[2], (Consumer<
                                            StepReply>)
                                    args[args.length - 1]);
                    return null;
                });
    }

    private StepReply applyHeld() {
        return new StepReply(
                await(reply -> context.swap(
                        held.address(), held.expected(), held.content(), world.now() + WorldNode.TIMEOUT, reply)),
                null);
    }

    private void respond(StepReply reply) {
        held.reply().accept(reply);
        world.run(100);
    }

    private RegisterResult inspect(RegisterAddress address) {
        return await(reply -> context.read(address, ReadMode.INSPECT, world.now() + WorldNode.TIMEOUT, reply));
    }

    private void set(RegisterAddress address, SwapContent content) {
        assertThat(swap(address, ObservedVersion.of(inspect(address)), content)).isTrue();
    }

    private void assertCommitted(boolean expected) {
        assertThat(commit.failure).isNull();
        assertThat(commit.result.committed()).isEqualTo(expected);
        assertThat(read(ReadMode.RESOLVE)).isEqualTo(expected ? VALUE.value() : null);
    }
}
