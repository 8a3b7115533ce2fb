package io.whorl.storage.files;

import java.io.IOException;
import java.util.zip.Deflater;

/**
 * Encodes a data block of RocksDB that has no entries and takes a given number of bytes in its file.
 *
 * <p>The content is exactly what RocksDB writes for an empty block, because version 11 rejects any other form. It is compressed
 * with zlib, whose stream marks its own end, so that the remaining bytes are ignored.
 */
final class EmptyBlock {

    /** RocksDB's number for zlib compression. */
    static final byte COMPRESSION_TYPE = 2;

    /** One restart point at offset 0, and the count of restart points. */
    private static final byte[] CONTENT = {0, 0, 0, 0, 1, 0, 0, 0};

    private EmptyBlock() {}

    static byte[] ofSize(int size) throws IOException {
        byte[] block = new byte[size];
        block[0] = (byte) CONTENT.length;
        Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, true);
        try {
            deflater.setInput(CONTENT);
            deflater.finish();
            deflater.deflate(block, 1, size - 1);
            if (!deflater.finished()) {
                throw new IOException("a block of " + size + " bytes is too small to be replaced");
            }
            return block;
        } finally {
            deflater.end();
        }
    }
}
