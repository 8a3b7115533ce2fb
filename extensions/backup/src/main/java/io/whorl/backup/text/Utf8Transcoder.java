package io.whorl.backup.text;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.zip.ZipException;

/**
 * Converts text to valid UTF-8 without a byte-order mark. It counts lines, so that an {@link InvalidTextException} can
 * say where the text is invalid.
 */
final class Utf8Transcoder extends BlockInputStream {
    private static final int BUFFER_SIZE = 1 << 14;

    private final InputStream in;
    private final CharsetDecoder decoder;
    private final ByteBuffer undecoded = ByteBuffer.allocate(BUFFER_SIZE);
    private final CharBuffer decoded = CharBuffer.allocate(2 * BUFFER_SIZE);
    private ByteBuffer output = ByteBuffer.allocate(0);
    private long line = 1;
    private char previous;
    private boolean started;
    private boolean ended;

    Utf8Transcoder(InputStream in, Charset charset) {
        this.in = in;
        this.decoder = charset.newDecoder();
    }

    @Override
    int readBlock(byte[] target, int offset, int length) throws IOException {
        while (!output.hasRemaining()) {
            if (ended) {
                return -1;
            }
            transcodeBlock();
        }
        int count = Math.min(length, output.remaining());
        output.get(target, offset, count);
        return count;
    }

    private void transcodeBlock() throws IOException {
        int count;
        try {
            count = in.read(undecoded.array(), undecoded.position(), undecoded.remaining());
        } catch (ZipException | EOFException e) {
            throw damagedAt(line);
        }
        ended = count < 0;
        undecoded.position(undecoded.position() + Math.max(0, count)).flip();
        CoderResult result = decoder.decode(undecoded, decoded.clear(), ended);
        undecoded.compact();
        char[] text = decoded.array();
        int length = decoded.position();
        for (int i = 0; i < length; i++) {
            line += text[i] == '\r' || text[i] == '\n' && previous != '\r' ? 1 : 0;
            previous = text[i];
        }
        if (result.isError()) {
            throw new InvalidTextException(
                    line,
                    "the text is not valid " + decoder.charset()
                            + ". Save the file as UTF-8 ('CSV UTF-8' in Excel), or specify its encoding with"
                            + " charset(…), or --charset; Excel's plain 'CSV' is often in windows-1252");
        }
        int start = !started && length > 0 && text[0] == '\ufeff' ? 1 : 0;
        started |= length > 0;
        output = ByteBuffer.wrap(new String(text, start, length - start).getBytes(StandardCharsets.UTF_8));
    }

    static InvalidTextException damagedAt(long line) {
        return new InvalidTextException(line, "the gzip data is damaged or incomplete; copy the file again");
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
