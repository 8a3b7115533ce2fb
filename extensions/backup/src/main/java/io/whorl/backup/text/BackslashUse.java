package io.whorl.backup.text;

import java.io.IOException;
import java.io.InputStream;

/**
 * Where a table has backslashes. If the table is not valid CSV, this tells whether escapes could be the reason.
 *
 * @param beforeQuote true if a backslash precedes a quote
 * @param elsewhere true if a backslash precedes any other character. Programs differ in whether they double a
 *     backslash, so only the user knows what these mean
 */
public record BackslashUse(boolean beforeQuote, boolean elsewhere) {
    /** Reads the whole file. */
    public static BackslashUse in(TextFile file) throws IOException {
        return throughRow(file, Long.MAX_VALUE);
    }

    /** Reads no further than a row that starts on the given line can reach, because a pipe may be endless. */
    public static BackslashUse throughRow(TextFile file, long firstLine) throws IOException {
        boolean beforeQuote = false;
        boolean elsewhere = false;
        long line = 1;
        long remaining = TextLayout.MAX_BASE64_BYTES;
        byte previous = 0;
        byte[] buffer = new byte[1 << 14];
        try (InputStream in = file.open()) {
            for (int length = in.read(buffer); length >= 0 && remaining > 0; length = in.read(buffer)) {
                for (int i = 0; i < length; i++) {
                    beforeQuote |= previous == '\\' && buffer[i] == '"';
                    elsewhere |= previous == '\\' && buffer[i] != '"';
                    line += buffer[i] == '\r' || buffer[i] == '\n' && previous != '\r' ? 1 : 0;
                    previous = buffer[i];
                }
                remaining -= line >= firstLine ? length : 0;
            }
        } catch (InvalidTextException e) {
            // Escapes cannot explain an error of the encoding.
            return new BackslashUse(false, false);
        }
        return new BackslashUse(beforeQuote, elsewhere);
    }
}
