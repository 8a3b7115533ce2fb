package io.whorl;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.NodeClosedException;
import io.whorl.internal.NodeMemory;
import io.whorl.storage.RocksOptions;
import io.whorl.support.Waits;
import io.whorl.transport.TransportOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryBudgetTest {
    private static final long MIB = 1 << 20;

    @TempDir
    Path directory;

    @Test
    void the_shares_add_up_to_the_budget() {
        for (long bytes : new long[] {8 * MIB, 100_000_001, 256 * MIB, 17L << 30}) {
            MemoryBudget budget = MemoryBudget.of(bytes);
            assertThat(budget.bytes()).isEqualTo(bytes);
            assertThat(budget.storageBytes() + budget.recordBytes() + budget.messageBytes() + budget.networkBytes())
                    .isEqualTo(bytes);
            assertThat(budget.writeBufferBytes()).isLessThan(budget.storageBytes());
        }
        MemoryBudget budget = MemoryBudget.of(256 * MIB);
        assertThat(budget.storageBytes()).isEqualTo(144 * MIB);
        assertThat(budget.recordBytes()).isEqualTo(32 * MIB);
        assertThat(budget.writeBufferBytes()).isEqualTo(64 * MIB);
        assertThat(budget.messageBytes()).isEqualTo(64 * MIB);
        assertThat(budget.networkBytes()).isEqualTo(16 * MIB);
    }

    @Test
    void the_message_limits_of_all_nodes_add_up_to_the_message_share() {
        NodeMemory memory = MemoryBudget.shared(768 * MIB, 3).memory();
        TransportOptions transport = memory.limit(TransportOptions.defaults());
        assertThat(transport.maxTotalInFlightBytes()).isEqualTo(32 * MIB);
        assertThat(transport.maxInFlightBytes()).isEqualTo(24 * MIB);
        assertThat(memory.inboxBytes(1)).isEqualTo(16 * MIB);
        assertThat(memory.inboxBytes(4)).isEqualTo(4 * MIB);
        assertThat(memory.callerBytes()).isEqualTo(64 * MIB);
        // Messages that wait for a newer cluster state may use as much again as a lane's inbox.
        assertThat(3 * (transport.maxTotalInFlightBytes() + 4 * 2 * memory.inboxBytes(4)))
                .isEqualTo(memory.messageBytes());
    }

    @Test
    void the_write_ahead_log_may_be_twice_as_large_as_the_write_buffers() {
        RocksOptions defaults = RocksOptions.defaults();
        assertThat(MemoryBudget.of(64 * MIB).memory().limit(defaults)).isEqualTo(defaults);
        assertThat(MemoryBudget.of(1024 * MIB).memory().limit(defaults).maxTotalWalBytes())
                .isEqualTo(512 * MIB);
    }

    @Test
    void rejects_a_budget_that_is_too_small() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MemoryBudget.of(8 * MIB - 1))
                .withMessage("bytes was 8388607 for 1 nodes; expected at least 8388608 per node");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MemoryBudget.shared(16 * MIB, 3))
                .withMessageContaining("16777216 for 3 nodes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MemoryBudget.shared(16 * MIB, 0))
                .withMessageContaining("nodes was 0");
    }

    @Test
    void nodes_share_a_budget_and_it_can_be_used_again_when_they_are_closed() {
        MemoryBudget budget = MemoryBudget.shared(32 * MIB, 2);
        for (int round = 0; round < 2; round++) {
            Whorl first = start("one", budget);
            Whorl second = start("other", budget);
            bucket(first).put("key", "x".repeat(200_000));
            bucket(second).put("key", "y");
            assertThat(gauge(first, "storage_write_buffer_bytes")).isGreaterThan(200_000);
            // A background write may change the gauge between the two reads.
            await().untilAsserted(() -> assertThat(gauge(second, "storage_memory_bytes"))
                    .isEqualTo(gauge(first, "storage_memory_bytes"))
                    .isGreaterThan(200_000));
            first.close();
            assertThatThrownBy(() -> bucket(first).get("key"))
                    .isInstanceOf(NodeClosedException.class)
                    .hasMessageContaining("this node is closing or closed");
            assertThat(gauge(first, "storage_memory_bytes")).isZero();
            assertThat(bucket(second).get("key")).contains("y");
            second.close();
            assertThat(budget.memory().rocks().usedBytes()).isZero();
        }
    }

    @Test
    void the_default_budget_is_per_node_and_between_64_and_256_mib() {
        assertThat(MemoryBudget.defaultBudget().bytes()).isBetween(64 * MIB, 256 * MIB);
        assertThat(MemoryBudget.defaultBudget().nodes()).isOne();
        assertThat(MemoryBudget.defaultBudget().memory())
                .isNotSameAs(MemoryBudget.defaultBudget().memory());
    }

    private Whorl start(String name, MemoryBudget budget) {
        return Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .dataDirectory(directory.resolve(name))
                .memory(budget)
                .partitions(4)
                .start();
    }

    private static Bucket<String, String> bucket(Whorl node) {
        return node.bucket("carts", Codec.utf8(), Codec.utf8());
    }

    private static long gauge(Whorl node, String name) {
        return node.metrics().value("gauge." + name).orElseThrow();
    }
}
