package io.whorl.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.whorl.api.DurationText;
import io.whorl.transport.TransportOptions;
import io.whorl.transport.codec.OutgoingEnvelope;
import io.whorl.transport.connection.Connection;
import io.whorl.transport.connection.ConnectionRegistry;
import io.whorl.transport.connection.Dialer;
import io.whorl.transport.connection.InFlightBytes;
import io.whorl.transport.connection.Pipe;
import io.whorl.transport.frame.BadFrameException;
import io.whorl.transport.frame.ChunkAssembler;
import io.whorl.transport.frame.FrameDecoder;
import io.whorl.transport.frame.FrameDecoder.FrameHandler;
import io.whorl.transport.frame.FrameKind;
import io.whorl.transport.frame.FrameLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adapts a Netty TCP channel to the {@link Pipe} of a {@link Connection}. */
final class SocketPipe extends ChannelInboundHandlerAdapter implements Pipe, FrameHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SocketPipe.class);

    private final Channel channel;
    private final Connection connection;
    private final TransportOptions options;
    private final FrameDecoder decoder = new FrameDecoder(this);
    private final ChunkAssembler assembler = new ChunkAssembler(FrameLimits.MAX_MESSAGE);
    private final OutboundQueue outbound;
    private String remote = "an unknown address";
    private String closeReason;
    private Future<?> heartbeatTimer;
    private Future<?> silenceTimer;
    private long lastReadNanos;

    private SocketPipe(Channel channel, ConnectionRegistry registry, Dialer dialer) {
        this.channel = channel;
        this.options = registry.options();
        this.outbound = new OutboundQueue(channel);
        this.connection = new Connection(this, registry, dialer);
    }

    /**
     * Installs the handlers of a new channel. {@code dialer} is the dialer that opens it, or null for an incoming
     * connection. The TLS handlers precede these in the pipeline, so frames and heartbeats are encrypted.
     */
    static void install(Channel channel, ConnectionRegistry registry, Dialer dialer) {
        SocketPipe pipe = new SocketPipe(channel, registry, dialer);
        channel.config().setRecvByteBufAllocator(new ReusedBuffer(channel).forReads());
        channel.pipeline().addLast(pipe);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        remote = remote(channel);
        connection.start();
        scheduleHeartbeat(options.heartbeat().toNanos());
        lastReadNanos = System.nanoTime();
        closeWhenSilent();
    }

    /** Netty's {@code IdleStateHandler} could replace both timers, but every read and write would pass through it. */
    private void closeWhenSilent() {
        long remainingNanos = options.deadAfter().toNanos() - (System.nanoTime() - lastReadNanos);
        if (remainingNanos > 0) {
            silenceTimer = channel.eventLoop().schedule(this::closeWhenSilent, remainingNanos, TimeUnit.NANOSECONDS);
        } else {
            closeReason = "nothing arrived for " + DurationText.of(options.deadAfter());
            channel.close();
        }
    }

    private void scheduleHeartbeat(long delayNanos) {
        heartbeatTimer = channel.eventLoop().schedule(this::sendHeartbeatIfIdle, delayNanos, TimeUnit.NANOSECONDS);
    }

    private void sendHeartbeatIfIdle() {
        long intervalNanos = options.heartbeat().toNanos();
        long remainingNanos = intervalNanos - outbound.idleNanos();
        scheduleHeartbeat(remainingNanos > 0 ? remainingNanos : intervalNanos);
        // Until the first byte arrives, the acceptor does not know whether the dialer uses TLS. A plaintext heartbeat
        // would break the TLS handshake.
        if (remainingNanos <= 0 && connection.isHandshakeOver()) {
            outbound.sendHeartbeat();
        }
    }

    /** Returns the peer's address, for logs. */
    static String remote(Channel channel) {
        return String.valueOf(channel.remoteAddress()).replaceFirst("^.*/", "");
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        try {
            decoder.read((ByteBuf) bytes);
            lastReadNanos = System.nanoTime();
        } finally {
            ReferenceCountUtil.release(bytes);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        connection.deliverBatch();
    }

    @Override
    public void onFrame(byte kind, byte[] bytes, int start, int end) {
        switch (kind) {
            case FrameKind.HANDSHAKE -> connection.onHandshake(Arrays.copyOfRange(bytes, start, end));
            case FrameKind.MESSAGE -> connection.onMessage(bytes, start, end);
            case FrameKind.CHUNK -> onChunk(bytes, start, end);
            case FrameKind.HEARTBEAT -> onHeartbeat(bytes, start, end);
            default -> connection.onViolation("a frame of kind " + kind + "; expected 1 to 4");
        }
    }

    private void onHeartbeat(byte[] bytes, int start, int end) {
        LOG.trace("heartbeat from {}", remote);
        if (start < end) {
            connection.onSignal(bytes[start]);
        }
    }

    private void onChunk(byte[] bytes, int start, int end) {
        if (!connection.isHandshakeOver()) {
            connection.onViolation("a chunk before the handshake");
            return;
        }
        byte[] message = assembler.add(bytes, start, end);
        if (message != null) {
            connection.onMessage(message, 0, message.length);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            outbound.write();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == TlsPeerVerifier.VerificationEvent.CERTIFICATE_RENEWED) {
            connection.onCertificateRenewed();
        } else if (event == TlsPeerVerifier.VerificationEvent.CLOSED_AFTER_HANDSHAKE) {
            connection.onClosedAfterTls();
        } else if (event == TlsPeerVerifier.VerificationEvent.HANDSHAKE_TIMED_OUT) {
            connection.onHandshakeTimeout();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof TlsRejectionException) {
            remote = remote(channel);
            connection.reject(cause.getMessage());
        } else if (cause instanceof BadFrameException) {
            connection.onViolation(cause.getMessage());
        } else if (cause instanceof IOException) {
            closeReason = String.valueOf(cause.getMessage()); // most likely a reset, because the peer's process died
        } else {
            LOG.error("closed the connection with {} because of an internal error on this node", remote, cause);
            closeReason = String.valueOf(cause);
        }
        channel.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (heartbeatTimer != null) {
            heartbeatTimer.cancel(false);
        }
        if (silenceTimer != null) {
            silenceTimer.cancel(false);
        }
        connection.onClosed(closeReason);
    }

    @Override
    public void sendHandshake(byte[] message) {
        outbound.sendHandshake(message);
    }

    @Override
    public void send(OutgoingEnvelope envelope, InFlightBytes inFlight) {
        outbound.send(envelope, inFlight);
    }

    @Override
    public void sendSignal(byte signal) {
        outbound.sendSignal(signal);
    }

    @Override
    public void setReading(boolean enabled) {
        channel.config().setAutoRead(enabled);
    }

    @Override
    public void onHandshakeComplete() {
        decoder.onHandshakeComplete();
        HandshakeLimitHandler.release(channel);
    }

    @Override
    public void close() {
        channel.close();
    }

    @Override
    public void execute(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            LOG.trace("dropped a task for {}: the event loop has shut down", remote);
        }
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        try {
            channel.eventLoop().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.trace("dropped a task for {}: the event loop has shut down", remote);
        }
    }

    @Override
    public Optional<List<String>> certificateNames() {
        return Optional.ofNullable(channel.pipeline().get(TlsPeerVerifier.class))
                .map(TlsPeerVerifier::names);
    }

    @Override
    public String remoteAddress() {
        return remote;
    }
}
