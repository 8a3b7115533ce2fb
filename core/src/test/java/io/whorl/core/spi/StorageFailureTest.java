package io.whorl.core.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.spi.StorageException.StorageErrorType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class StorageFailureTest {
    private static final RuntimeException FULL = new StorageException(StorageErrorType.FULL, "full");
    private static final RuntimeException CORRUPT = new StorageException(StorageErrorType.CORRUPTION, "corrupt");
    private static final RuntimeException QUARANTINED = new QuarantinedException("quarantined", null);
    private static final List<RuntimeException> ALL = List.of(
            FULL,
            CORRUPT,
            QUARANTINED,
            new StorageException(StorageErrorType.IO, "io"),
            new StorageException(StorageErrorType.UNUSABLE, "unusable"),
            new StorageException(StorageErrorType.CLOSED, "closed"),
            new IllegalStateException("a bug"));

    @Test
    void each_method_handles_the_failures_that_it_names_and_propagates_all_others() {
        assertHandlesOnly(step -> StorageFailure.run(step::get, failure -> {}), FULL, QUARANTINED);
        assertHandlesOnly(step -> StorageFailure.runUnlessFull(step::get), FULL);
        assertHandlesOnly(step -> StorageFailure.getUnlessFull(step, failure -> ""), FULL);
        assertHandlesOnly(step -> StorageFailure.runUnlessQuarantined(step::get), QUARANTINED);
        assertHandlesOnly(step -> StorageFailure.getUnlessQuarantined(step, failure -> ""), QUARANTINED);
        assertHandlesOnly(step -> StorageFailure.runUnlessCorrupt(step::get, corruption -> {}), CORRUPT);
        assertHandlesOnly(step -> StorageFailure.getUnlessCorrupt(step, corruption -> ""), CORRUPT);
    }

    @Test
    void calls_the_handler_and_returns_false_only_if_the_step_fails() {
        List<String> messages = new ArrayList<>();
        Consumer<StorageFailure> handler = failure -> messages.add(failure.message());

        assertThat(StorageFailure.run(() -> {}, handler)).isTrue();
        assertThat(StorageFailure.run(throwing(FULL)::get, handler)).isFalse();

        assertThat(messages).containsExactly("full");
    }

    @Test
    void a_failure_names_the_reason_for_rejecting_a_request() {
        assertThat(StorageFailure.of(FULL).rejectionReason()).isEqualTo(RejectionReason.STORAGE_FULL);
        assertThat(StorageFailure.of(QUARANTINED).rejectionReason()).isEqualTo(RejectionReason.IN_DOUBT);
    }

    private static void assertHandlesOnly(Consumer<Supplier<String>> method, RuntimeException... handled) {
        for (RuntimeException exception : ALL) {
            if (List.of(handled).contains(exception)) {
                method.accept(throwing(exception));
            } else {
                assertThatThrownBy(() -> method.accept(throwing(exception))).isSameAs(exception);
            }
        }
    }

    private static Supplier<String> throwing(RuntimeException exception) {
        return () -> {
            throw exception;
        };
    }
}
