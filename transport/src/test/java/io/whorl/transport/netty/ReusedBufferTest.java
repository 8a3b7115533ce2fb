package io.whorl.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReusedBufferTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ReusedBuffer buffer = new ReusedBuffer(channel);

    @AfterEach
    void close() {
        channel.close();
    }

    @Test
    void a_released_buffer_comes_back_empty() {
        ByteBuf first = buffer.take(8).writeLong(1);
        assertThat(first.release()).isFalse();

        assertThat(buffer.take(8)).isSameAs(first);
        assertThat(first.writableBytes()).isEqualTo(ReusedBuffer.BYTES);
        first.release();
    }

    @Test
    void bytes_that_a_handler_still_holds_are_not_overwritten() {
        ByteBuf first = buffer.take(8).writeLong(1);
        ByteBuf held = first.retainedSlice();
        first.release();

        buffer.take(8).writeLong(2).release();

        assertThat(held.readLong()).isEqualTo(1);
        held.release();
    }

    @Test
    void a_closed_channel_keeps_no_buffer() {
        ByteBuf inUse = buffer.take(8);
        channel.close();

        assertThat(inUse.release()).isTrue();
        assertThat(buffer.take(8).release()).isTrue();
    }
}
