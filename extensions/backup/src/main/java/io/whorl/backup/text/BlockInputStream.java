package io.whorl.backup.text;

import java.io.IOException;
import java.io.InputStream;

/** An input stream whose subclasses implement only the reading of blocks. */
abstract class BlockInputStream extends InputStream {
    /** Reads at least one byte, and returns the number of bytes, or -1 at the end. */
    abstract int readBlock(byte[] target, int offset, int length) throws IOException;

    @Override
    public final int read(byte[] target, int offset, int length) throws IOException {
        return length == 0 ? 0 : readBlock(target, offset, length);
    }

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return readBlock(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }
}
