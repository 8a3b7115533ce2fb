package io.whorl.transport.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.whorl.core.version.ByteWriter;
import io.whorl.transport.RawPeer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FrameDecoderTest {
    private final FrameEncoder encoder = new FrameEncoder();

    private final List<byte[]> arrived = new ArrayList<>();

    private FrameDecoder decoder() {
        arrived.clear();
        return new FrameDecoder((kind, bytes, start, end) -> {
            byte[] payload = Arrays.copyOfRange(bytes, start - 1, end);
            assertThat(payload[0]).isEqualTo(kind);
            arrived.add(payload);
        });
    }

    @Test
    void decodes_frames_however_the_bytes_are_split_into_reads() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 200; round++) {
            FrameDecoder decoder = decoder();
            if (round % 2 == 0) {
                decoder.onHandshakeComplete();
            }
            ByteBuf stream = Unpooled.buffer();
            List<byte[]> bodies = new ArrayList<>();
            for (int i = random.nextInt(5); i >= 0; i--) {
                byte[] body = new byte[random.nextInt(i == 1 && round % 2 == 0 ? 200_000 : 300)];
                random.nextBytes(body);
                bodies.add(body);
                encoder.writeFrame(stream, FrameKind.MESSAGE, body);
            }
            while (stream.isReadable()) {
                int count = 1 + random.nextInt(random.nextInt(4) == 0 ? 30_000 : 40);
                decoder.read(stream.readSlice(Math.min(stream.readableBytes(), count)));
            }
            arrived.replaceAll(payload -> Arrays.copyOfRange(payload, 1, payload.length));
            assertThat(arrived).usingElementComparator(Arrays::compare).isEqualTo(bodies);
        }
    }

    @Test
    void the_raw_peer_and_the_encoder_produce_the_same_bytes() {
        ByteBuf frames = Unpooled.buffer();
        encoder.writeFrame(frames, FrameKind.HANDSHAKE, new byte[] {1, 2});
        encoder.beginChunk(frames, 3, 4, true, 1, 2).raw(new byte[] {9, 8, 7, 6});
        encoder.finish();
        encoder.writeFrame(frames, FrameKind.HEARTBEAT, new byte[0]);
        assertThat(ByteBufUtil.getBytes(frames))
                .isEqualTo(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(
                        RawPeer.frame(FrameKind.HANDSHAKE, (byte) 1, (byte) 2),
                        RawPeer.chunk(3, 4, 1, (byte) 8, (byte) 7),
                        RawPeer.frame(FrameKind.HEARTBEAT))));
    }

    @Test
    void a_streamed_message_produces_the_same_frames_whole_and_in_chunks() {
        SplittableRandom random = new SplittableRandom(3);
        for (int round = 0; round < 300; round++) {
            long seed = random.nextLong();
            byte[] message = writeFields(new ByteWriter(), seed).toByteArray();
            int offset = random.nextInt(message.length);
            int length = 1 + random.nextInt(message.length - offset);
            ByteBuf frames = Unpooled.buffer();

            writeFields(encoder.beginMessage(frames, message.length), seed);
            encoder.finish();
            writeFields(encoder.beginChunk(frames, 3, 4, true, offset, length), seed);
            encoder.finish();

            assertThat(ByteBufUtil.getBytes(frames))
                    .isEqualTo(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(
                            RawPeer.frame(FrameKind.MESSAGE, message),
                            RawPeer.chunk(3, 4, 1, Arrays.copyOfRange(message, offset, offset + length)))));
        }
    }

    /** Writes numbers, and arrays that are smaller and larger than the encoder's own buffer. */
    private static ByteWriter writeFields(ByteWriter out, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = random.nextInt(40); i >= 0; i--) {
            byte[] value = new byte[random.nextInt(random.nextInt(8) == 0 ? 2_000 : 50)];
            random.nextBytes(value);
            out.varint(random.nextLong()).i64(random.nextLong()).bytes(value);
        }
        return out;
    }

    @Test
    void does_not_complete_a_frame_whose_message_is_shorter_than_announced() {
        encoder.beginMessage(Unpooled.buffer(), 2).u8(1);

        assertThatThrownBy(encoder::finish)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("before the end of its frame");
    }

    @Test
    void rejects_an_oversized_length_before_the_payload_arrives() {
        FrameDecoder decoder = decoder();
        ByteBuf header =
                Unpooled.buffer().writeInt(FrameLimits.MAX_HANDSHAKE + 1).writeInt(0);
        assertThatThrownBy(() -> decoder.read(header))
                .isInstanceOf(BadFrameException.class)
                .hasMessageContaining("65537");
        // Later bytes are ignored, even if they are valid.
        decoder.read(Unpooled.wrappedBuffer(RawPeer.frame(FrameKind.HEARTBEAT)));
        assertThat(arrived).isEmpty();
    }

    @Test
    void corrupt_frames_are_rejected_or_stay_incomplete_and_are_never_delivered() {
        SplittableRandom random = new SplittableRandom(2);
        for (int i = 0; i < 40_000; i++) {
            byte[] body = new byte[random.nextInt(60)];
            random.nextBytes(body);
            byte[] frame = RawPeer.frame(FrameKind.MESSAGE, body);
            int offset = random.nextInt(frame.length);
            frame[offset] ^= (byte) (1 << random.nextInt(8));
            FrameDecoder decoder = decoder();
            try {
                decoder.read(Unpooled.wrappedBuffer(frame));
                assertThat(offset)
                        .as("only a corrupt length can leave a frame incomplete")
                        .isLessThan(4);
            } catch (BadFrameException e) {
                assertThat(e).hasMessageContaining("expected");
            }
            assertThat(arrived).isEmpty();
        }
    }
}
