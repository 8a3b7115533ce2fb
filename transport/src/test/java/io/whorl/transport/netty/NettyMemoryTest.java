package io.whorl.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.junit.jupiter.api.Test;

class NettyMemoryTest {
    @Test
    void one_chunk_per_arena_uses_at_most_a_quarter_of_the_pool() {
        assertThat(NettyMemory.of(16 << 20, 1).chunkBytes()).isEqualTo(4 << 20);
        assertThat(NettyMemory.of(1 << 30, 1).chunkBytes()).isEqualTo(4 << 20);
        assertThat(NettyMemory.of(4 << 20, 1).chunkBytes()).isEqualTo(1 << 20);
        assertThat(NettyMemory.of(1, 1).chunkBytes()).isEqualTo(256 << 10);
        long bytes = Runtime.getRuntime().availableProcessors() * (4L << 20);
        NettyMemory shared = NettyMemory.of(bytes, 1_000);
        assertThat(shared.arenas()).isEqualTo(Runtime.getRuntime().availableProcessors());
        assertThat((long) shared.chunkBytes() * shared.arenas() * 4).isLessThanOrEqualTo(bytes);
    }

    @Test
    void reports_its_usage_and_reuses_released_buffers() {
        NettyMemory memory = NettyMemory.of(4 << 20, 1);
        ByteBufAllocator allocator = memory.acquire();
        for (int i = 0; i < 100; i++) {
            ByteBuf buffer = allocator.directBuffer(100_000);
            assertThat(memory.usedBytes()).isEqualTo(1 << 20);
            buffer.release();
        }
        memory.release();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void reuses_the_pool_of_closed_transports() {
        NettyMemory first = NettyMemory.of(2 << 20, 1);
        ByteBufAllocator pool = first.acquire();
        assertThat(first.acquire()).isSameAs(pool);
        first.release();
        NettyMemory second = NettyMemory.of(2 << 20, 1);
        ByteBufAllocator other = second.acquire();
        assertThat(other).as("while the first is used").isNotSameAs(pool);
        first.release();
        assertThat(NettyMemory.of(2 << 20, 1).acquire()).isSameAs(pool);
        assertThat(NettyMemory.of(64 << 20, 1).acquire())
                .as("a pool with another configuration")
                .isNotSameAs(other);
        second.release();
    }

    @Test
    void rejects_arguments_that_are_not_positive() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NettyMemory.of(0, 1))
                .withMessageContaining("0 and 1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NettyMemory.of(1, 0))
                .withMessageContaining("1 and 0");
    }
}
