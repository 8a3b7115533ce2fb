package io.whorl.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * A small direct buffer that a channel keeps for one direction until it closes. At a low rate, every message has a packet of its
 * own, and taking a buffer from the pool costs as much as encoding the message. Confined to the channel's thread.
 */
final class ReusedBuffer {
    static final int BYTES = 2 << 10;

    private final Channel channel;

    /** Null before the first use, and after the channel has closed. */
    private ByteBuf kept;

    private boolean isClosed;

    ReusedBuffer(Channel channel) {
        this.channel = channel;
        channel.closeFuture().addListener(closed -> close());
    }

    /** Returns an empty buffer, which the caller must release. It comes from the pool if the kept one is too small or in use. */
    ByteBuf take(int minCapacity) {
        if (minCapacity > BYTES || isClosed || (kept != null && kept.refCnt() > 1)) {
            return channel.alloc().directBuffer(minCapacity);
        }
        if (kept == null) {
            kept = channel.alloc().directBuffer(BYTES, BYTES);
        }
        return kept.retain().clear();
    }

    private void close() {
        isClosed = true;
        if (kept != null) {
            kept.release();
            kept = null;
        }
    }

    /** Returns an allocator that reads into this buffer while the reads are small. */
    RecvByteBufAllocator forReads() {
        return new AdaptiveRecvByteBufAllocator(BYTES, BYTES, AdaptiveRecvByteBufAllocator.DEFAULT_MAXIMUM) {
            @Override
            public ExtendedHandle newHandle() {
                return new ReadHandle((ExtendedHandle) super.newHandle());
            }
        }.maxMessagesPerRead(channel.metadata().defaultMaxMessagesPerRead());
    }

    private final class ReadHandle extends RecvByteBufAllocator.DelegatingHandle
            implements RecvByteBufAllocator.ExtendedHandle {
        private final RecvByteBufAllocator.ExtendedHandle adaptive;

        ReadHandle(RecvByteBufAllocator.ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator pool) {
            return take(guess());
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return adaptive.continueReading(maybeMoreData);
        }
    }
}
