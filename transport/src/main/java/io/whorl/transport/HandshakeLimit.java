package io.whorl.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/** The first handler of an accepted channel until its handshake is done; applies the limit of {@link PendingHandshakes}. */
final class HandshakeLimit extends ChannelInboundHandlerAdapter {
    private final PendingHandshakes<Channel> pending;
    private final Complaints complaints;

    HandshakeLimit(PendingHandshakes<Channel> pending, Complaints complaints) {
        this.pending = pending;
        this.complaints = complaints;
    }

    /** Stops counting a channel whose handshake is done. */
    static void release(Channel channel) {
        HandshakeLimit limit = channel.pipeline().get(HandshakeLimit.class);
        if (limit != null) {
            channel.pipeline().remove(limit);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        pending.add(context.channel(), System.nanoTime()).ifPresent(dropped -> {
            complaints.tooManyHandshakes(SocketPipe.remote(dropped));
            dropped.close();
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        pending.onFirstBytes(context.channel());
        context.fireChannelRead(bytes);
    }

    /** Netty also removes all handlers of a channel that has been closed. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        pending.remove(context.channel());
    }
}
