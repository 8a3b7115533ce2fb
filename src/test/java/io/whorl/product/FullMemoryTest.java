package io.whorl.product;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Lock;
import io.whorl.api.Locks;
import io.whorl.api.Registers;
import io.whorl.api.StorageFullException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node without a data directory at the limit of its data. */
class FullMemoryTest {
    private static final int LIMIT = 2 << 20;

    /**
     * A full node frees about 20 KB when it prunes its dot log, which can happen at any moment. A value of this size
     * does not fit even then, but would fit into the reserve of an eighth of the limit.
     */
    private static final int LARGE_VALUE_BYTES = 100_000;

    /** Writes until a put is rejected, and returns the number of keys written. */
    private static long fill(Bucket<Long, byte[]> bucket, int valueSize) {
        for (long key = 0; key < LIMIT; key++) {
            try {
                bucket.put(key, new byte[valueSize]);
            } catch (StorageFullException e) {
                assertThat(e).hasMessageContaining("maxInMemoryBytes");
                return key;
            }
        }
        throw new AssertionError("no put was rejected");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10_000})
    @Tag("slow")
    void a_full_node_rejects_puts_serves_reads_and_deletes_and_resumes(int valueSize) {
        try (Whorl node = Whorl.builder().partitions(8).maxInMemoryBytes(LIMIT).start()) {
            Bucket<Long, byte[]> bucket = node.bucket("pages", Codec.int64(), Codec.bytes());
            long keys = fill(bucket, valueSize);
            assertThat(keys * (valueSize + 100)).isBetween(LIMIT / 4L, (long) LIMIT);
            assertThat(bucket.get(keys)).isEmpty();
            assertThat(bucket.get(0L)).isPresent();

            for (long key = 0; key < keys / 2; key++) {
                bucket.delete(key);
            }
            await().atMost(Duration.ofMinutes(1))
                    .ignoreException(StorageFullException.class)
                    .until(() -> bucket.put(keys, new byte[valueSize]) != null);
            assertThat(bucket.get(keys)).isPresent();
        }
    }

    @Test
    @Tag("slow")
    void a_full_node_rejects_new_registers_and_locks_and_lets_an_owner_keep_its_lock() {
        try (Whorl node = Whorl.builder().partitions(8).maxInMemoryBytes(LIMIT).start()) {
            Registers<String, byte[]> seats = node.registers("seats", Codec.utf8(), Codec.bytes());
            long version =
                    seats.putIfAbsent("1A", new byte[1]).current().orElseThrow().version();
            Locks jobs = node.locks("jobs");
            Lock lock = jobs.tryAcquire("held", Duration.ofSeconds(15)).orElseThrow();
            Registers<String, byte[]> storedLocks = node.registers("jobs", Codec.utf8(), Codec.bytes());
            fill(node.bucket("pages", Codec.int64(), Codec.bytes()), 10_000);
            long lockVersion = storedLocks.get("held").orElseThrow().version();

            assertThatThrownBy(() -> seats.putIfAbsent("1B", new byte[LARGE_VALUE_BYTES]))
                    .isInstanceOf(StorageFullException.class);
            assertThatThrownBy(() -> seats.replace("1A", version, new byte[LARGE_VALUE_BYTES]))
                    .isInstanceOf(StorageFullException.class);
            assertThatThrownBy(() -> {
                        for (int i = 0; i < LIMIT; i++) {
                            jobs.tryAcquire("job-" + i, Duration.ofHours(1));
                        }
                    })
                    .isInstanceOf(StorageFullException.class);

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> storedLocks.get("held").orElseThrow().version() > lockVersion);
            assertThat(lock.lost().toCompletableFuture()).isNotDone();
            assertThat(seats.get("1B")).isEmpty();
            assertThat(seats.remove("1A", version).applied()).isTrue();
        }
    }

    @Test
    void a_limit_below_one_mebibyte_is_rejected() {
        assertThatThrownBy(() -> Whorl.builder().maxInMemoryBytes(64).start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("maxInMemoryBytes");
    }
}
