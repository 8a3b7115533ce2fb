package io.whorl.backup.csv;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the rows of a CSV file (RFC 4180) in UTF-8, with any ASCII separator and any line endings. The bytes within
 * quotes stay as they are, including line breaks.
 */
public final class CsvParser {
    /** Above the 16,384 columns of a spreadsheet. */
    public static final int MAX_CELLS = 20_000;

    private static final int QUOTE = '"';
    private static final int BACKSLASH = '\\';
    private static final int END = -1;

    private final InputStream in;
    private final Dialect dialect;
    private final int separator;
    private final int maxRowBytes;
    private final byte[] buffer = new byte[1 << 14];
    private final CellBuffer cell = new CellBuffer();
    private int position;
    private int limit;
    private int remainingRowBytes;
    private long line = 1;
    private int next;
    private boolean started;

    /**
     * How the cells of a row are separated.
     *
     * @param padded true if spaces after a separator are part of the separator
     * @param backslashEscapes true if a backslash makes a following quote, backslash, separator or line break ordinary
     *     text. Before any other character, it is an ordinary character itself
     */
    public record Dialect(char separator, boolean padded, boolean backslashEscapes) {}

    /** Thrown if a row is not valid CSV, or is too large. */
    public static final class MalformedRowException extends IOException {
        private static final long serialVersionUID = 1;
        public final long line;

        MalformedRowException(long line, String reason) {
            super(reason);
            this.line = line;
        }
    }

    /**
     * Creates a parser.
     *
     * @param maxRowBytes the maximum total size of the cells of a row
     */
    public CsvParser(InputStream in, Dialect dialect, int maxRowBytes) {
        this.in = in;
        this.dialect = dialect;
        this.separator = dialect.separator();
        this.maxRowBytes = maxRowBytes;
    }

    /** Returns the next row, or null at the end of the file. */
    public CsvRow next() throws IOException {
        if (!started) {
            started = true;
            advance();
        }
        if (next == END) {
            return null;
        }
        long first = line;
        remainingRowBytes = maxRowBytes;
        List<byte[]> cells = new ArrayList<>();
        boolean quoted = false;
        while (cells.size() < MAX_CELLS) {
            boolean inQuotes = next == QUOTE;
            quoted |= inQuotes;
            cells.add(inQuotes ? readQuoted() : readUnquoted());
            if (next != separator) {
                skipLineEnd();
                return new CsvRow(cells, first, quoted);
            }
            do {
                advance();
            } while (dialect.padded() && next == ' ');
        }
        throw new MalformedRowException(
                first, "the row has more than " + MAX_CELLS + " cells; check that the file has line breaks");
    }

    private byte[] readUnquoted() throws IOException {
        while (!isAtEndOfCell()) {
            if (--remainingRowBytes < 0) {
                throw new MalformedRowException(
                        line,
                        "the row has more than " + maxRowBytes + " bytes, which exceeds the limit;"
                                + " check that the file has line breaks, or split the value");
            }
            if (!skipEscape()) {
                cell.append(BACKSLASH);
                continue;
            }
            line += next == '\n' ? 1 : 0;
            cell.append(next);
            advance();
        }
        return cell.take();
    }

    /**
     * Skips a backslash if the dialect has escapes.
     *
     * @return false if the skipped backslash does not escape anything, and so is text
     */
    private boolean skipEscape() throws IOException {
        if (next != BACKSLASH || !dialect.backslashEscapes()) {
            return true;
        }
        advance();
        return next == QUOTE || next == BACKSLASH || next == separator || next == '\n';
    }

    private byte[] readQuoted() throws IOException {
        long first = line;
        int previous = QUOTE;
        advance();
        while (true) {
            if (next == END) {
                throw new MalformedRowException(first, "a quote is opened here and never closed");
            }
            if (next == QUOTE) {
                advance();
                if (next != QUOTE) {
                    break;
                }
            }
            if (--remainingRowBytes < 0) {
                throw new MalformedRowException(
                        first,
                        "a quote is opened here and not closed within " + maxRowBytes
                                + " bytes. Either the quote is stray, or the row exceeds the maximum value size");
            }
            if (!skipEscape()) {
                cell.append(BACKSLASH);
                previous = BACKSLASH;
                continue;
            }
            line += next == '\r' || next == '\n' && previous != '\r' ? 1 : 0;
            cell.append(next);
            previous = next;
            advance();
        }
        while (next == ' ' && separator != ' ') {
            advance();
        }
        if (!isAtEndOfCell()) {
            throw new MalformedRowException(
                    first,
                    line == first
                            ? "unexpected text after a closing quote; a quote inside a quoted cell must be doubled"
                            : "a quote is opened here, and there is unexpected text after a closing quote on line "
                                    + line + ". Close the quote, or double the quotes inside the cell");
        }
        return cell.take();
    }

    private boolean isAtEndOfCell() {
        return next == separator || next == '\n' || next == '\r' || next == END;
    }

    private void skipLineEnd() throws IOException {
        line++;
        if (next == '\r') {
            advance();
        }
        if (next == '\n') {
            advance();
        }
    }

    private void advance() throws IOException {
        if (position == limit) {
            position = 0;
            limit = in.readNBytes(buffer, 0, buffer.length);
        }
        next = limit == 0 ? END : buffer[position++] & 0xff;
    }
}
