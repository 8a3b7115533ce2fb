package io.whorl.core.feature.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.feature.transaction.TransactionContext.ReadMode;
import io.whorl.core.feature.transaction.TransactionRecord.TransactionStatus;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import org.junit.jupiter.api.Test;

/** Tests the steps of a transaction on real registers. The test plays a coordinator that dies. */
class TransactionStepsTest extends TransactionFixture {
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

    @Test
    void a_read_aborts_a_stalled_transaction_before_it_returns_the_old_value() {
        storeRecord(TransactionStatus.PENDING, ABSENT);
        swap(register, ABSENT, intent);

        assertThat(read(ReadMode.RESOLVE)).isNull();

        RegisterResult record =
                await(reply -> context.read(transaction, ReadMode.INSPECT, world.now() + WorldNode.TIMEOUT, reply));
        assertThat(TransactionRecord.decode(record.value()).status()).isEqualTo(TransactionStatus.ABORTED);
    }

    @Test
    void a_value_that_has_expired_in_its_intent_is_not_returned() {
        storeRecord(TransactionStatus.COMMITTED, ABSENT);
        swap(
                register,
                ABSENT,
                new Intent(transaction, SwapContent.ABSENT, new SwapContent(KEY, context.attributesFor(1))).encode());
        world.run(500);

        assertThat(read(ReadMode.RESOLVE)).isNull();
    }

    @Test
    void finishing_a_transaction_spares_the_intent_of_another() {
        storeRecord(TransactionStatus.COMMITTED, ABSENT);
        SwapContent other =
                new Intent(RegisterAddress.of(bucket.number(), new byte[1]), SwapContent.ABSENT, VALUE).encode();
        swap(register, ABSENT, other);

        TransactionSweeper.takeOver(context, transaction, () -> {});
        world.run(100);

        assertThat(read(ReadMode.INSPECT)).isEqualTo(other.value());
    }
}
