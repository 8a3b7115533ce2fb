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
        int start = begin(out, kind, body.length);
        out.writeBytes(body);
        end(out, start);
    }

    /** Begins a frame with a whole message. The caller writes the message to the result, and then calls {@link #finish}. */
    public ByteWriter beginMessage(ByteBuf out, int length) {
        frameStart = begin(out, FrameKind.MESSAGE, length);
        return writerOfRange(out, 0, length);
    }

    /**
     * Begins a frame with one chunk of a message. The caller writes the whole message to the result, which keeps only the
     * given range, and then calls {@link #finish}. Large arrays outside the range are skipped without being read.
     */
    public ByteWriter beginChunk(ByteBuf out, int message, int index, boolean last, int offset, int length) {
        frameStart = begin(out, FrameKind.CHUNK, CHUNK_HEADER + length);
        out.writeInt(message).writeInt(index).writeBoolean(last);
        return writerOfRange(out, offset, length);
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
        end(frames, frameStart);
        frames = null;
    }

    private ByteWriter writerOfRange(ByteBuf out, int offset, int length) {
        frames = out;
        bytesToSkip = offset;
        bytesToAppend = length;
        return staging;
    }

    private void append(byte[] bytes, int offset, int length) {
        int skipped = Math.min(bytesToSkip, length);
        int appended = Math.min(bytesToAppend, length - skipped);
        bytesToSkip -= skipped;
        bytesToAppend -= appended;
        frames.writeBytes(bytes, offset + skipped, appended);
    }

    private static int begin(ByteBuf out, byte kind, int body) {
        int start = out.writerIndex();
        out.writeInt(1 + body).writeInt(0).writeByte(kind);
        return start;
    }

    private void end(ByteBuf out, int start) {
        int payload = start + FrameDecoder.HEADER;
        crc.reset();
        crc.update(out.internalNioBuffer(payload, out.writerIndex() - payload));
        out.setInt(start + 4, (int) crc.getValue());
    }
}
