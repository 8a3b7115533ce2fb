package io.whorl.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.api.BucketMismatchException;
import io.whorl.api.Codec;
import io.whorl.api.CodecException;
import io.whorl.api.Lock;
import io.whorl.api.Locks;
import io.whorl.api.Registers;
import io.whorl.api.Transaction;
import io.whorl.support.Waits;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that calls on registers, and transactions, leave a lock in the same bucket unchanged. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LockProtectionTest {
    private static final Duration LEASE = Duration.ofHours(1);
    private static final byte[] VALUE = {1};

    private Whorl node;
    private WhorlClient client;
    private int buckets;

    @BeforeAll
    void start() {
        node = Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .listen("127.0.0.1", 0)
                .partitions(4)
                .start();
        client = Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .contactPoints(node.address())
                .connect();
    }

    @AfterAll
    void close() {
        client.close();
        node.close();
    }

    Stream<Named<BucketOperations>> callers() {
        return Stream.of(Named.of("node", node), Named.of("client", client));
    }

    private Registers<String, byte[]> newRegisters(BucketOperations whorl) {
        return whorl.registers("jobs-" + buckets++, Codec.utf8(), Codec.bytes());
    }

    @Test
    void a_codec_that_rejects_a_lock_is_reported_with_that_reason() {
        node.locks("mixed").acquire("job", LEASE, Duration.ZERO);
        Registers<String, String> texts = node.registers("mixed", Codec.utf8(), Codec.utf8());

        assertThatThrownBy(() -> texts.get("job"))
                .isInstanceOf(CodecException.class)
                .hasMessageContaining("a key of bucket 'mixed' is a lock");
        assertThatThrownBy(transaction(node, tx -> tx.get(texts, "job")))
                .isInstanceOf(CodecException.class)
                .hasMessageContaining("a key of bucket 'mixed' is a lock");
    }

    private static ThrowingCallable transaction(BucketOperations whorl, Consumer<Transaction> body) {
        return () -> whorl.transact(tx -> {
            body.accept(tx);
            return null;
        });
    }

    /** Asserts that each call is rejected while the key "job" is locked. */
    private void assertRejected(Registers<String, ?> registers, ThrowingCallable... calls) {
        Locks locks = node.locks(registers.name());
        try (Lock lock = locks.acquire("job", LEASE, Duration.ZERO)) {
            for (ThrowingCallable call : calls) {
                assertThatThrownBy(call)
                        .isInstanceOf(BucketMismatchException.class)
                        .hasMessageContainingAll(registers.name(), "is a lock");
            }
            assertThat(node.registers(registers.name(), Codec.utf8(), Codec.bytes())
                            .get("job")
                            .orElseThrow()
                            .version())
                    .isEqualTo(lock.token());
        }
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("callers")
    void a_replace_or_remove_with_the_version_of_a_lock_cannot_change_it(BucketOperations whorl) {
        Registers<String, byte[]> registers = newRegisters(whorl);
        Registers<String, Long> numbers = whorl.registers(registers.name(), Codec.utf8(), Codec.int64());
        LongSupplier version = () -> registers.get("job").orElseThrow().version();

        assertRejected(
                registers,
                () -> registers.remove("job", version.getAsLong()),
                () -> registers.replace("job", version.getAsLong(), VALUE),
                () -> registers.keepingExpiry().replace("job", version.getAsLong(), VALUE),
                () -> registers.with(registers.operation("job")).remove("job", version.getAsLong()),
                () -> numbers.remove("job", version.getAsLong()),
                () -> {
                    throw catchThrowable(registers.async().remove("job", version.getAsLong())::join)
                            .getCause();
                });
        assertThat(registers.get("job")).as("the owner has released the lock").isEmpty();
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("callers")
    void an_update_or_a_map_cannot_change_a_lock(BucketOperations whorl) {
        Registers<String, byte[]> registers = newRegisters(whorl);
        Map<String, byte[]> map = registers.asMap();
        Registers<String, Long> numbers = whorl.registers(registers.name(), Codec.utf8(), Codec.int64());

        assertRejected(
                registers,
                () -> registers.update("job", old -> VALUE),
                () -> registers.compute("job", old -> Optional.empty()),
                () -> numbers.update("job", old -> 1L),
                () -> map.put("job", VALUE),
                () -> map.remove("job"),
                () -> map.replaceAll((key, old) -> VALUE),
                () -> map.keySet().removeIf(key -> true),
                () -> map.values().removeIf(value -> true),
                () -> map.entrySet().removeIf(entry -> true),
                numbers.asMap()::clear);
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("callers")
    void a_transaction_cannot_change_a_lock_and_then_writes_nothing(BucketOperations whorl) {
        Registers<String, byte[]> registers = newRegisters(whorl);
        Consumer<Transaction> putOther = tx -> tx.put(registers, "other", VALUE);
        Consumer<Transaction> readBoth =
                tx -> tx.getAll(registers, Stream.of("job", "other").toList());

        assertRejected(
                registers,
                transaction(whorl, tx -> tx.put(registers, "job", VALUE)),
                transaction(whorl, tx -> tx.remove(registers, "job")),
                transaction(whorl, putOther.andThen(tx -> tx.remove(registers, "job"))),
                transaction(whorl, readBoth.andThen(putOther).andThen(tx -> tx.put(registers, "job", VALUE))));

        assertThat(registers.get("other")).isEmpty();
    }

    @Test
    void a_lock_can_be_read_and_the_registers_beside_it_can_be_changed() {
        Registers<String, byte[]> registers = newRegisters(node);
        try (Lock lock = node.locks(registers.name()).acquire("job", LEASE, Duration.ZERO)) {
            node.transact(tx -> {
                tx.get(registers, "job").ifPresent(held -> tx.put(registers, "other", VALUE));
                return null;
            });

            assertThat(registers.asMap().entrySet().removeIf(entry -> entry.getValue().length == 1))
                    .isTrue();
            assertThat(registers.asMap()).containsOnlyKeys("job");
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void a_value_that_only_looks_like_the_lock_of_an_old_release_can_be_changed() {
        Registers<String, byte[]> registers = newRegisters(node);
        registers.putIfAbsent(
                "job", ByteBuffer.allocate(24).putLong(LEASE.toNanos()).array());

        assertThat(registers.update("job", old -> VALUE).value()).isEqualTo(VALUE);
    }

    @Test
    void a_forced_release_removes_the_lock_of_a_dead_owner() {
        Registers<String, byte[]> registers = newRegisters(node);
        LockOwnership dead = new LockOwnership(LockOwnership.MIN_LEASE.toNanos(), UUID.randomUUID(), 1);
        registers.putIfAbsent("job", LockOwnership.codec().encode(dead));
        Locks locks = node.locks(registers.name());
        Waits.await("the lease has expired").until(() -> !locks.isLocked("job"));

        assertThat(locks.forceRelease("job")).isFalse();

        assertThat(registers.get("job")).isEmpty();
    }
}
