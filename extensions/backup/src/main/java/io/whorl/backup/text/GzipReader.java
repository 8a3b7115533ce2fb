package io.whorl.backup.text;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import java.util.zip.ZipException;

/**
 * Decompresses all members of a gzip file (RFC 1952), and throws {@link ZipException} or {@link EOFException} unless
 * every byte belongs to an intact member or to a padding of zeros. The JDK's {@code GZIPInputStream} takes a damaged
 * header of a later member for the end of the file, which would silently drop rows.
 */
final class GzipReader extends BlockInputStream {
    private static final int MAGIC = 0x8b1f;
    private static final int DEFLATE = 8;

    private static final int HAS_HEADER_CHECKSUM = 0x02;
    private static final int HAS_EXTRA = 0x04;
    private static final int HAS_NAME = 0x08;
    private static final int HAS_COMMENT = 0x10;
    private static final int RESERVED_FLAGS = 0xe0;

    /** The modification time, the extra flags and the operating system. */
    private static final int UNUSED_HEADER_BYTES = 6;

    private final InputStream in;
    private final Inflater inflater = new Inflater(true);
    private final CRC32 checksum = new CRC32();
    private final byte[] buffer = new byte[1 << 14];
    private int position;
    private int limit;
    private boolean isInMember;

    GzipReader(InputStream in) {
        this.in = in;
    }

    @Override
    int readBlock(byte[] target, int offset, int length) throws IOException {
        while (isInMember || beginMember()) {
            int count = inflate(target, offset, length);
            checksum.update(target, offset, count);
            if (inflater.finished()) {
                endMember();
            }
            if (count > 0) {
                return count;
            }
        }
        return -1;
    }

    private int inflate(byte[] target, int offset, int length) throws IOException {
        // The trailer is still to come, so a member never ends with the input.
        requireInput();
        inflater.setInput(buffer, position, limit - position);
        try {
            int count = inflater.inflate(target, offset, length);
            position = limit - inflater.getRemaining();
            return count;
        } catch (DataFormatException e) {
            throw new ZipException(e.getMessage());
        }
    }

    /** Reads a header, and returns false instead at the end of the file. */
    private boolean beginMember() throws IOException {
        if (!hasInput() || buffer[position] == 0) {
            while (hasInput()) {
                require(readByte() == 0, "data after the padding");
            }
            return false;
        }
        checksum.reset();
        require(readNumber(2) == MAGIC && readByte() == DEFLATE, "not the header of a member");
        int flags = readByte();
        require((flags & RESERVED_FLAGS) == 0, "unknown flags");
        skipBytes(UNUSED_HEADER_BYTES);
        if ((flags & HAS_EXTRA) != 0) {
            skipBytes(readNumber(2));
        }
        if ((flags & HAS_NAME) != 0) {
            skipText();
        }
        if ((flags & HAS_COMMENT) != 0) {
            skipText();
        }
        if ((flags & HAS_HEADER_CHECKSUM) != 0) {
            long expected = checksum.getValue() & 0xffff;
            require(readNumber(2) == expected, "a wrong checksum of a header");
        }
        checksum.reset();
        inflater.reset();
        isInMember = true;
        return true;
    }

    private void endMember() throws IOException {
        long expected = checksum.getValue();
        require(readNumber(4) == expected, "a wrong checksum");
        require(readNumber(4) == (inflater.getBytesWritten() & 0xffff_ffffL), "a wrong length");
        isInMember = false;
    }

    private void skipBytes(long count) throws IOException {
        for (long i = 0; i < count; i++) {
            readByte();
        }
    }

    private void skipText() throws IOException {
        int next;
        do {
            next = readByte();
        } while (next != 0);
    }

    /** Reads an unsigned number whose lowest byte comes first. */
    private long readNumber(int bytes) throws IOException {
        long number = 0;
        for (int i = 0; i < bytes; i++) {
            number |= (long) readByte() << (Byte.SIZE * i);
        }
        return number;
    }

    private int readByte() throws IOException {
        requireInput();
        checksum.update(buffer[position]);
        return buffer[position++] & 0xff;
    }

    private void requireInput() throws IOException {
        if (!hasInput()) {
            throw new EOFException("the gzip data ends within a member");
        }
    }

    private boolean hasInput() throws IOException {
        if (position == limit) {
            position = 0;
            limit = in.readNBytes(buffer, 0, buffer.length);
        }
        return position < limit;
    }

    private static void require(boolean condition, String problem) throws ZipException {
        if (!condition) {
            throw new ZipException(problem);
        }
    }

    @Override
    public void close() throws IOException {
        inflater.end();
        in.close();
    }
}
