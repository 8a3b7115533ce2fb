package io.whorl.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.whorl.core.message.ClusterMessage.JoinRejected;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.handshake.HandshakeRejection;
import io.whorl.core.message.handshake.Hello;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Transport;
import io.whorl.transport.RawPeer;
import io.whorl.transport.TransportOptions;
import io.whorl.transport.codec.HandshakeCodec;
import io.whorl.transport.codec.MessageCodec;
import io.whorl.transport.connection.ConnectionRegistry;
import io.whorl.transport.frame.FrameKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that the messages of one read are delivered to the node as a batch, in order, and before any later event. */
class BatchedDeliveryTest {
    private final List<String> events = new ArrayList<>();
    private final ConnectionRegistry registry =
            new ConnectionRegistry(new InlineCarrier(), TransportOptions.defaults());
    private final EmbeddedChannel channel = new EmbeddedChannel();

    private final class BatchRecordingSink implements Transport.Sink {
        @Override
        public Hello hello() {
            return RawPeer.hello(1, "cluster");
        }

        @Override
        public Optional<HandshakeRejection> checkPeer(Hello peer, Optional<Address> reachedAt) {
            return Optional.empty();
        }

        @Override
        public void onConnected(NodeId peer, long incarnation) {
            events.add("up");
        }

        @Override
        public void onDisconnected(NodeId peer, long incarnation) {
            events.add("down");
        }

        @Override
        public void onReceived(NodeId from, long incarnation, Envelope envelope) {
            events.add(text(envelope));
        }

        @Override
        public void onReceived(NodeId from, long incarnation, List<Envelope> envelopes) {
            events.add(envelopes.stream().map(BatchRecordingSink::text).toList().toString());
        }

        private static String text(Envelope envelope) {
            return ((JoinRejected) envelope.message()).reason().strip();
        }
    }

    @BeforeEach
    void shake_hands() {
        registry.start(new BatchRecordingSink());
        SocketPipe.install(channel, registry, null);
        channel.pipeline().fireChannelActive();
        read(RawPeer.frame(FrameKind.HANDSHAKE, HandshakeCodec.hello(RawPeer.hello(77, "cluster"), List.of(1))));
        read(RawPeer.frame(FrameKind.HANDSHAKE, HandshakeCodec.accepted(1)));
        assertThat(events).containsExactly("up");
        events.clear();
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void delivers_the_messages_of_one_read_as_one_batch() {
        read(message("a"));
        read(message("b"), message("c"), message("d"));
        read(join(message("e"), message("f")), message("g"));
        assertThat(events).containsExactly("a", "[b, c, d]", "[e, f, g]");
    }

    @Test
    void delivers_a_partial_message_with_the_read_that_completes_it() {
        byte[] b = message("b");
        read(join(message("a"), Arrays.copyOf(b, 9)));
        read(join(Arrays.copyOfRange(b, 9, b.length), message("c")));
        assertThat(events).containsExactly("a", "[b, c]");
    }

    @Test
    void a_batch_has_at_most_512_messages() {
        read(IntStream.range(0, 1_100).mapToObj(i -> message("m")).toArray(byte[][]::new));
        assertThat(events).extracting(all -> all.split(",").length).containsExactly(512, 512, 76);
    }

    @Test
    void the_size_of_a_batch_is_bounded() {
        byte[] large = message(" ".repeat(150 << 10) + "large");
        read(large, large, large, message("small"));
        assertThat(events).containsExactly("[large, large]", "[large, small]");
    }

    @Test
    void delivers_valid_messages_before_a_corrupt_frame_closes_the_connection() {
        byte[] damaged = message("never");
        damaged[damaged.length - 1] ^= 1;
        read(join(message("a"), message("b"), damaged, message("too late")));
        assertThat(events).containsExactly("[a, b]", "down");
        assertThat(registry.errorLog().counters().violations()).isEqualTo(1);
    }

    @Test
    void delivers_a_chunked_message_in_the_position_of_its_last_chunk() {
        byte[] chunked = MessageCodec.encode(new Envelope(0, 0, new JoinRejected("chunked")));
        read(
                message("a"),
                RawPeer.chunk(1, 0, 0, Arrays.copyOf(chunked, 3)),
                message("b"),
                RawPeer.chunk(1, 1, 1, Arrays.copyOfRange(chunked, 3, chunked.length)),
                message("c"));
        assertThat(events).containsExactly("[a, b, chunked, c]");
    }

    @Test
    void delivers_nothing_after_the_transport_is_closed() {
        registry.close();
        read(message("a"), message("b"));
        assertThat(events).isEmpty();
    }

    private static byte[] message(String text) {
        byte[] body = MessageCodec.encode(new Envelope(0, 0, new JoinRejected(text)));
        return RawPeer.frame(FrameKind.MESSAGE, body);
    }

    private static byte[] join(byte[]... parts) {
        ByteBuf all = Unpooled.buffer();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return Arrays.copyOf(all.array(), all.readableBytes());
    }

    private void read(byte[]... buffers) {
        channel.writeInbound(Arrays.stream(buffers).map(Unpooled::wrappedBuffer).toArray());
        channel.runPendingTasks();
    }
}
