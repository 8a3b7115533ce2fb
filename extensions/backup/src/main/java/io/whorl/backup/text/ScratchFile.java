package io.whorl.backup.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/**
 * An append-only file in the temporary directory, which only its owner can read. It is created by the first append, and
 * is gone once it is closed or the process has ended.
 */
final class ScratchFile implements AutoCloseable {
    private FileChannel channel;
    private long size;

    long size() {
        return size;
    }

    void append(ByteBuffer bytes) throws IOException {
        try {
            if (channel == null) {
                channel = FileChannel.open(
                        Files.createTempFile("whorl-import", ".tmp"),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
            }
            while (bytes.hasRemaining()) {
                size += channel.write(bytes, size);
            }
        } catch (IOException e) {
            throw new IOException("cannot write to the temporary directory (java.io.tmpdir): " + e, e);
        }
    }

    /** Reads from a position until the buffer is full or the file ends, and returns the number of bytes. */
    int read(ByteBuffer target, long position) throws IOException {
        int total = 0;
        while (target.hasRemaining() && position + total < size) {
            total += channel.read(target, position + total);
        }
        return total;
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }
}
