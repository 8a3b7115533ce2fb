package io.whorl.storage.files;

import io.whorl.core.version.ByteWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Writes a log in the format of {@link WalFile}, with one batch for each call. */
final class WalWriter {
    private final OutputStream out;
    private long sequenceNumber = 1;
    private long bytes;

    WalWriter(OutputStream out) {
        this.out = out;
    }

    /** Returns the size of the log so far. */
    long bytes() {
        return bytes;
    }

    void put(long family, byte[] key, byte[] value) throws IOException {
        writeBatch(beginBatch(1)
                .u8(WalFile.FAMILY_PUT)
                .varint(family)
                .bytes(key)
                .bytes(value)
                .toByteArray());
        sequenceNumber++;
    }

    /** Adds bytes that belong to no key. */
    void putLogData(byte[] data) throws IOException {
        writeBatch(beginBatch(0).u8(WalFile.LOG_DATA).bytes(data).toByteArray());
    }

    private ByteWriter beginBatch(int count) {
        return new ByteWriter().i64(Long.reverseBytes(sequenceNumber)).i32(Integer.reverseBytes(count));
    }

    private void writeBatch(byte[] batch) throws IOException {
        int start = 0;
        for (boolean isFirst = true; start < batch.length; isFirst = false) {
            if (bytesLeftInBlock() < WalFile.HEADER_BYTES) {
                write(new byte[bytesLeftInBlock()]);
            }
            int length = Math.min(batch.length - start, bytesLeftInBlock() - WalFile.HEADER_BYTES);
            byte type = (byte) typeOf(isFirst, start + length == batch.length);
            write(ByteBuffer.allocate(WalFile.HEADER_BYTES + length)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(WalFile.checksum(type, batch, start, length))
                    .putShort((short) length)
                    .put(type)
                    .put(batch, start, length)
                    .array());
            start += length;
        }
    }

    private static int typeOf(boolean isFirst, boolean isLast) {
        if (isFirst) {
            return isLast ? WalFile.WHOLE : WalFile.FIRST;
        }
        return isLast ? WalFile.LAST : WalFile.MIDDLE;
    }

    private int bytesLeftInBlock() {
        return WalFile.BLOCK_BYTES - (int) (bytes % WalFile.BLOCK_BYTES);
    }

    private void write(byte[] data) throws IOException {
        out.write(data);
        bytes += data.length;
    }
}
