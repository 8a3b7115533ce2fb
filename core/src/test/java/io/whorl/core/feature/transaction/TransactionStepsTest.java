package io.whorl.core.feature.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.feature.transaction.TransactionContext.ReadMode;
import io.whorl.core.feature.transaction.TransactionRecord.ExpectedRegister;
import io.whorl.core.feature.transaction.TransactionRecord.TransactionStatus;
import io.whorl.core.message.consensus.RegisterAttributes;
import io.whorl.core.node.request.ShardTransactions;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the steps of a transaction on real registers. The test plays a coordinator that dies. */
class TransactionStepsTest extends OnePartitionFixture {
    private static final SwapContent VALUE = new SwapContent(KEY, RegisterAttributes.NONE);
    private static final ObservedVersion ABSENT = new ObservedVersion(0, true);

    private TransactionContext context;
    private RegisterAddress register;
    private RegisterAddress transaction;
    private SwapContent intent;

    @BeforeEach
    void begin() {
        start(1, BucketOptions.builder().linearizable().build());
        context = ShardTransactions.of(nodes.get(0));
        register = RegisterAddress.of(bucket.number(), KEY);
        transaction = RegisterAddress.of(bucket.number(), new byte[TransactionRecord.ID_BYTES]);
        intent = new Intent(transaction, SwapContent.ABSENT, VALUE).encode();
    }

    @Test
    void only_one_of_two_equal_swaps_is_applied() {
        assertThat(swap(register, ABSENT, VALUE)).isTrue();
        assertThat(swap(register, ABSENT, VALUE)).isFalse();
    }

    @Test
    void only_a_resolving_read_replaces_an_intent() {
        storeRecord(TransactionStatus.COMMITTED, ABSENT);
        swap(register, ABSENT, intent);

        assertThat(read(ReadMode.INSPECT)).isEqualTo(intent.value());
        assertThat(read(ReadMode.RESOLVE)).isEqualTo(VALUE.value());
    }

    @Test
    void a_prepare_of_an_absent_register_fails_once_its_transaction_is_aborted_and_finished() {
        ObservedVersion highBound = new ObservedVersion(100, true);
        storeRecord(TransactionStatus.PENDING, highBound);

        TransactionSweeper.takeOver(context, transaction, () -> {});
        world.run(1_000);

        assertThat(swap(register, highBound, intent)).isFalse();
    }

    @Test
    void a_read_fails_if_the_outcome_of_an_intent_cannot_be_read() {
        RegisterAddress unreadable =
                RegisterAddress.of(bucket.number() - 1, transaction.key().bytes());
        RegisterResult found = new RegisterResult(
                false,
                1,
                new Intent(unreadable, SwapContent.ABSENT, VALUE).encode().value());
        RecordingCallback<RegisterResult> read = new RecordingCallback<>();

        new IntentResolver(context, register, found, world.now() + WorldNode.TIMEOUT, read).begin();
        world.until(read::isDone);

        assertThat(read.failure.detail()).contains("its outcome cannot be read");
    }

    private void storeRecord(TransactionStatus status, ObservedVersion expected) {
        swap(
                transaction,
                ABSENT,
                new TransactionRecord(status, List.of(new ExpectedRegister(register, expected))).encode());
    }

    private boolean swap(RegisterAddress address, ObservedVersion expected, SwapContent content) {
        return await(reply -> context.swap(address, expected, content, world.now() + WorldNode.TIMEOUT, reply))
                .applied();
    }

    private byte[] read(ReadMode mode) {
        return await(reply -> context.read(register, mode, world.now() + WorldNode.TIMEOUT, reply))
                .value();
    }

    private RegisterResult await(Consumer<Consumer<StepReply>> step) {
        List<StepReply> replies = new ArrayList<>();
        step.accept(replies::add);
        world.until(() -> !replies.isEmpty());
        return replies.get(0).result();
    }
}
