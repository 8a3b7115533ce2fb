package io.whorl.backup.text;

import io.whorl.backup.csv.CellBuffer;
import java.io.OutputStream;
import java.util.HexFormat;

/** Builds a value in UTF-8. A write throws {@link IllegalArgumentException} as soon as the value is too large. */
final class ValueBuffer extends OutputStream {
    private final CellBuffer bytes = new CellBuffer();
    private final int maxBytes;

    ValueBuffer(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    @Override
    public void write(int next) {
        if (bytes.length() == maxBytes) {
            throw new IllegalArgumentException("a value has more than " + TextLayout.MAX_VALUE_BYTES
                    + " bytes, which is the maximum value size; split it into several keys");
        }
        bytes.append(next);
    }

    @Override
    public void write(byte[] text) {
        for (byte next : text) {
            write(next);
        }
    }

    /** Writes UTF-8 text as a JSON string (RFC 8259, section 7). */
    void writeJsonString(byte[] text) {
        write('"');
        for (byte next : text) {
            switch (next) {
                case '"', '\\' -> writeEscape(next);
                case '\n' -> writeEscape('n');
                case '\r' -> writeEscape('r');
                case '\t' -> writeEscape('t');
                default -> {
                    if (next >= 0 && next < ' ') {
                        writeEscape('u');
                        HexFormat.of().toHexDigits((short) next).chars().forEach(this::write);
                    } else {
                        write(next);
                    }
                }
            }
        }
        write('"');
    }

    private void writeEscape(int letter) {
        write('\\');
        write(letter);
    }

    /** Returns the value, and empties the buffer. */
    byte[] take() {
        return bytes.take();
    }
}
