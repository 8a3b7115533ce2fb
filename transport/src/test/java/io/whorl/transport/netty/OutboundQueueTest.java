package io.whorl.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;
import io.whorl.core.message.ClusterMessage.JoinRejected;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.Message;
import io.whorl.core.message.handshake.Hello;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.transport.RawPeer;
import io.whorl.transport.RecordingNode;
import io.whorl.transport.TransportOptions;
import io.whorl.transport.codec.HandshakeCodec;
import io.whorl.transport.codec.MessageCodec;
import io.whorl.transport.connection.ConnectionRegistry;
import io.whorl.transport.frame.FrameDecoder;
import io.whorl.transport.frame.FrameKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a connection resumes sending after its socket was full, whichever flush finds the socket free again. */
class OutboundQueueTest {
    private static final Hello PEER = RawPeer.hello(77, "cluster");
    /** One message of this size makes the channel unwritable. */
    private static final int MESSAGE_BYTES = 40 << 10;

    private final ConnectionRegistry registry =
            new ConnectionRegistry(new InlineCarrier(), TransportOptions.defaults());
    private final CongestedChannel channel = new CongestedChannel();

    /** A channel whose socket accepts nothing during a given number of flushes, and then accepts everything. */
    private static final class CongestedChannel extends EmbeddedChannel {
        private int congestedFlushes;

        @Override
        protected void doWrite(ChannelOutboundBuffer pending) throws Exception {
            if (congestedFlushes > 0) {
                congestedFlushes--;
            } else {
                super.doWrite(pending);
            }
        }

        /** Does what an event loop does: runs the tasks, and retries the writes that the socket has not accepted. */
        void runUntilIdle() {
            runPendingTasks();
            while (!unsafe().outboundBuffer().isEmpty()) {
                flush();
                runPendingTasks();
            }
        }
    }

    @BeforeEach
    void shake_hands() {
        channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(MESSAGE_BYTES / 4, MESSAGE_BYTES / 2));
        registry.start(new RecordingNode(null, "cluster", 1, 11) {
            @Override
            public Hello hello() {
                return RawPeer.hello(1, "cluster");
            }
        });
        SocketPipe.install(channel, registry, null);
        channel.pipeline().fireChannelActive();
        for (byte[] step : List.of(HandshakeCodec.hello(PEER, List.of(1)), HandshakeCodec.accepted(1))) {
            channel.writeInbound(Unpooled.wrappedBuffer(RawPeer.frame(FrameKind.HANDSHAKE, step)));
        }
        channel.runUntilIdle();
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @ParameterizedTest(name = "full during {0} flushes")
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void sends_all_queued_messages_in_order_once_the_socket_accepts_bytes(int congestedFlushes) {
        List<Message> messages = IntStream.range(0, 8)
                .<Message>mapToObj(i -> new JoinRejected(i + " ".repeat(MESSAGE_BYTES)))
                .toList();
        channel.congestedFlushes = congestedFlushes;

        for (Message message : messages) {
            assertThat(registry.send(PEER.node(), new Envelope(0, 0, message))).isEqualTo(SendResult.SENT);
        }
        channel.runUntilIdle();

        List<Message> written = writtenMessages();
        assertThat(written.size()).as("messages written").isEqualTo(messages.size());
        assertThat(written).isEqualTo(messages);
    }

    private List<Message> writtenMessages() {
        List<Message> messages = new ArrayList<>();
        FrameDecoder decoder = new FrameDecoder((kind, bytes, start, end) -> {
            if (kind == FrameKind.MESSAGE) {
                byte[] body = Arrays.copyOfRange(bytes, start, end);
                messages.add(MessageCodec.decode(body).orElseThrow().message());
            }
        });
        decoder.onHandshakeComplete();
        for (ByteBuf frames = channel.readOutbound(); frames != null; frames = channel.readOutbound()) {
            decoder.read(frames);
            frames.release();
        }
        return messages;
    }
}
