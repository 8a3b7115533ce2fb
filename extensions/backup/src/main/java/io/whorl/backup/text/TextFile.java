package io.whorl.backup.text;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.ZipException;

/**
 * A file or a stream of text, which can be read several times, in whichever encoding an editor or a spreadsheet saved
 * it. Compression with gzip is detected from the first bytes, and the encoding from a byte-order mark or from the zero
 * bytes of UTF-16. Any other text must be UTF-8 unless a charset is specified, because legacy encodings cannot be
 * distinguished by their bytes.
 */
public final class TextFile implements AutoCloseable {
    private static final int MAGIC_BYTES = 4;
    private static final int SNIFFED_BYTES = 1 << 12;

    private final ByteSource source;
    private final Optional<Charset> charset;
    private final Optional<StreamRecording> recording;

    private interface ByteSource {
        InputStream open() throws IOException;
    }

    private TextFile(ByteSource source, Optional<Charset> charset, Optional<StreamRecording> recording) {
        this.source = source;
        this.charset = charset;
        this.recording = recording;
    }

    /** Returns the text of a regular file. */
    public static TextFile of(Path file, Optional<Charset> charset) {
        return new TextFile(() -> Files.newInputStream(file), charset, Optional.empty());
    }

    /** Returns the text of a stream, which the caller closes. */
    public static TextFile of(InputStream stream, Optional<Charset> charset) {
        StreamRecording recording = new StreamRecording(stream);
        return new TextFile(recording::replay, charset, Optional.of(recording));
    }

    /** Returns true if the text starts like a JSON object or like an array of objects. */
    public boolean looksLikeJson() throws IOException {
        try (InputStream in = open()) {
            return new String(in.readNBytes(SNIFFED_BYTES), StandardCharsets.UTF_8)
                    .matches("(?s)\\s*(\\{|\\[\\s*[{\\]]).*");
        }
    }

    /** Returns the text from its start, in UTF-8. The stream throws {@link InvalidTextException} on invalid bytes. */
    InputStream open() throws IOException {
        InputStream raw = source.open();
        PushbackInputStream in = new PushbackInputStream(raw, MAGIC_BYTES);
        try {
            if (magic(in).startsWith("1f8b")) {
                in = new PushbackInputStream(new GzipReader(in), MAGIC_BYTES);
            }
            return new Utf8Transcoder(in, encoding(magic(in)));
        } catch (ZipException | EOFException e) {
            in.close();
            throw Utf8Transcoder.damagedAt(1);
        } catch (IOException | RuntimeException e) {
            in.close();
            throw e;
        }
    }

    /** Returns the first bytes in hexadecimal, without consuming them. */
    private static String magic(PushbackInputStream in) throws IOException {
        byte[] first = in.readNBytes(MAGIC_BYTES);
        in.unread(first);
        return HexFormat.of().formatHex(first);
    }

    private Charset encoding(String magic) {
        return switch (magic) {
            case "504b0304", "d0cf11e0" ->
                throw new InvalidTextException(
                        1, "this is a workbook or a zip archive, not text. Save the sheet as CSV, or unpack the file");
            case "425a6839", "fd377a58", "28b52ffd", "377abcaf" -> // bzip2, xz, Zstandard, 7-Zip
                throw new InvalidTextException(1, "this is compressed, but not with gzip. Unpack the file");
            case "fffe0000" -> Charset.forName("UTF-32LE");
            case "0000feff" -> Charset.forName("UTF-32BE");
            default -> {
                if (magic.matches("(fffe|(?!00)..00).*")) {
                    yield StandardCharsets.UTF_16LE;
                }
                if (magic.matches("(feff|00(?!00)..).*")) {
                    yield StandardCharsets.UTF_16BE;
                }
                yield magic.startsWith("efbbbf") ? StandardCharsets.UTF_8 : charset.orElse(StandardCharsets.UTF_8);
            }
        };
    }

    /** Deletes the temporary copy of a stream. */
    @Override
    public void close() throws IOException {
        if (recording.isPresent()) {
            recording.get().close();
        }
    }
}
