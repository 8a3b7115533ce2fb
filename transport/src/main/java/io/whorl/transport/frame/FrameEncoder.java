package io.whorl.transport.frame;

import io.netty.buffer.ByteBuf;
import io.whorl.core.version.ByteWriter;
import java.util.zip.CRC32C;

/** Encodes the frames that {@link FrameDecoder} decodes. An instance is not thread-safe. */
public final class FrameEncoder {
    /**
     * The number of bytes that precede a chunk's data: the message number, the chunk index, and the last-chunk flag.
     */
    public static final int CHUNK_HEADER = 4 + 4 + 1;

    /** Small fields are collected in a buffer of this size, because each write to a {@link ByteBuf} has a fixed cost. */
    private static final int STAGING_BYTES = 512;

    private final CRC32C crc = new CRC32C();
    private final ByteWriter staging = ByteWriter.streamingTo(this::append, STAGING_BYTES);

    // The frame that is being written, and the index of its first byte.
    private ByteBuf frames;
    private int frameStart;

    // How many bytes of the message still precede the frame's part of it, and how many of that part remain.
    private int bytesToSkip;
    private int bytesToAppend;

    /** Returns the size of a frame with a body of the given size. */
    public static int size(int body) {
        return FrameDecoder.HEADER + 1 + body;
    }

    /** Appends a frame with the given kind and body. */
    public void writeFrame(ByteBuf out, byte kind, byte[] body) {
        begin(out, kind, body.length).raw(body);
        finish();
    }

    /** Begins a frame with a whole message. The caller writes the message to the result, and then calls {@link #finish}. */
    public ByteWriter beginMessage(ByteBuf out, int length) {
        return begin(out, FrameKind.MESSAGE, length);
    }

    /**
     * Begins a frame with one chunk of a message. The caller writes the whole message to the result, which keeps only the
     * given range, and then calls {@link #finish}. Large arrays outside the range are skipped without being read.
     */
    public ByteWriter beginChunk(ByteBuf out, int message, int index, boolean last, int offset, int length) {
        begin(out, FrameKind.CHUNK, CHUNK_HEADER + length)
                .i32(message)
                .i32(index)
                .u8(last ? 1 : 0)
                .flush();
        bytesToSkip = offset;
        return staging;
    }

    /**
     * Completes the frame that was begun last.
     *
     * @throws IllegalStateException if the message was shorter than announced
     */
    public void finish() {
        staging.flush();
        if (bytesToAppend != 0) {
            throw new IllegalStateException("a message ended " + bytesToAppend + " bytes before the end of its frame");
        }
        long payloadLength = frames.writerIndex() - frameStart - FrameDecoder.HEADER;
        frames.setLong(frameStart, payloadLength << Integer.SIZE | crc.getValue());
        frames = null;
    }

    /** Leaves space for the header, which {@link #finish} writes once the checksum is known. */
    private ByteWriter begin(ByteBuf out, byte kind, int body) {
        frames = out;
        frameStart = out.writerIndex();
        out.ensureWritable(size(body)).writerIndex(frameStart + FrameDecoder.HEADER);
        crc.reset();
        bytesToSkip = 0;
        bytesToAppend = 1 + body;
        return staging.u8(kind);
    }

    private void append(byte[] bytes, int offset, int length) {
        int skipped = Math.min(bytesToSkip, length);
        int appended = Math.min(bytesToAppend, length - skipped);
        bytesToSkip -= skipped;
        bytesToAppend -= appended;
        if (appended > 0) {
            crc.update(bytes, offset + skipped, appended);
            frames.writeBytes(bytes, offset + skipped, appended);
        }
    }
}
