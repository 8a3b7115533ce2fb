package io.whorl.storage.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encodes a data block of RocksDB that has no entries and takes a given number of bytes in its file.
 *
 * <p>A block consists of its entries, the offsets of its restart points, and their count. The empty block has only offsets
 * of 0. It needs at least one of them, or a lookup crashes the process. Its size is thus a multiple of four, so it is
 * stored in the LZ4 block format, which can take any size: the uncompressed length, a sequence of literals with a
 * match, and the final literals.
 */
final class EmptyBlock {
    /** RocksDB's number for LZ4 compression. */
    static final byte COMPRESSION_TYPE = 4;

    /** The length is a varint, padded to its maximum size. */
    private static final int LENGTH_BYTES = 5;

    /** The length, two tokens, and the offset of the match. */
    private static final int OVERHEAD_BYTES = LENGTH_BYTES + 2 + Short.BYTES;

    static final int MIN_MATCH_BYTES = 4;
    private static final int MIN_FINAL_LITERALS = 8;

    /** A token with this count of literals is followed by bytes that add to the count. */
    static final int EXTENDED_COUNT = 15;

    private EmptyBlock() {}

    static byte[] ofSize(int size) throws IOException {
        int available = size - OVERHEAD_BYTES - MIN_FINAL_LITERALS;
        if (available < 1) {
            throw new IOException("a block of " + size + " bytes is too small to be replaced");
        }
        int literals = available;
        while (literals + extensionBytes(literals) > available) {
            literals--;
        }
        int finalLiterals = MIN_FINAL_LITERALS + available - literals - extensionBytes(literals);
        int padding = Math.floorMod(-(literals + finalLiterals), Integer.BYTES);
        int length = literals + MIN_MATCH_BYTES + padding + finalLiterals;

        ByteBuffer block = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; i < LENGTH_BYTES; i++) {
            block.put((byte) (length >>> 7 * i & 0x7f | (i < LENGTH_BYTES - 1 ? 0x80 : 0)));
        }
        block.put((byte) (Math.min(EXTENDED_COUNT, literals) << 4 | padding));
        for (int rest = literals - EXTENDED_COUNT; rest >= 0; rest -= 0xff) {
            block.put((byte) Math.min(0xff, rest));
        }
        block.position(block.position() + literals).putShort((short) 1).put((byte) (finalLiterals << 4));
        return block.putInt(size - Integer.BYTES, length / Integer.BYTES - 1).array();
    }

    private static int extensionBytes(int literals) {
        return literals < EXTENDED_COUNT ? 0 : (literals - EXTENDED_COUNT) / 0xff + 1;
    }
}
