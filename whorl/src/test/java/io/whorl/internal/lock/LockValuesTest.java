package io.whorl.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LockValuesTest {
    private static byte[] numberAndUuid(long number) {
        UUID id = UUID.randomUUID();
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(number)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }

    @Test
    void recognizes_the_lock_of_an_older_release_without_being_certain() {
        byte[] value = numberAndUuid(Duration.ofSeconds(5).toNanos());
        assertThat(LockValues.isLock(value)).isTrue();
        assertThat(LockValues.isMarked(value)).isFalse();
    }

    @Test
    void does_not_mistake_a_timestamp_for_a_lease() {
        long timestamp = Instant.parse("2026-03-01T10:15:30.123Z").toEpochMilli();
        assertThat(LockValues.isLock(numberAndUuid(timestamp))).isFalse();
    }
}
