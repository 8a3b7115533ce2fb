package io.whorl.core.store.field;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A position in JSON text, which steps over its tokens and validates them strictly (RFC 8259). A method that meets an
 * invalid token returns false, and leaves the position undefined.
 */
final class JsonScanner {
    /** The result of {@link #peek} at the end of the text. */
    static final int END = -1;

    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
    private static final String ESCAPE_LETTERS = "\"\\/bfnrt";
    private static final String ESCAPED_CHARACTERS = "\"\\/\b\f\n\r\t";

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;

    private final byte[] text;
    private int position;
    private boolean hasEscapes;

    JsonScanner(byte[] text) {
        this.text = text;
        skip(BYTE_ORDER_MARK);
    }

    int position() {
        return position;
    }

    /** Steps over white space, and returns the next byte without consuming it. */
    int peek() {
        int next = at(position);
        while (next == ' ' || next == '\n' || next == '\r' || next == '\t') {
            next = at(++position);
        }
        return next;
    }

    /** Steps over white space, and consumes the next byte if it is the expected one. */
    boolean take(char expected) {
        return peek() == expected && skip(expected);
    }

    private boolean skip(char expected) {
        boolean found = at(position) == expected;
        position += found ? 1 : 0;
        return found;
    }

    /** Consumes these bytes if they come next. */
    boolean skip(byte[] literal) {
        int end = position + literal.length;
        boolean found = end <= text.length && Arrays.equals(text, position, end, literal, 0, literal.length);
        position = found ? end : position;
        return found;
    }

    private int at(int index) {
        return index < text.length ? text[index] & 0xff : END;
    }

    /** Consumes a number. */
    boolean skipNumber() {
        skip('-');
        if (!skip('0') && !skipDigits()) {
            return false;
        }
        if (skip('.') && !skipDigits()) {
            return false;
        }
        if (skip('e') || skip('E')) {
            if (!skip('+')) {
                skip('-');
            }
            return skipDigits();
        }
        return true;
    }

    private boolean skipDigits() {
        int start = position;
        while (at(position) >= '0' && at(position) <= '9') {
            position++;
        }
        return position > start;
    }

    /** Consumes a string with its quotes. */
    boolean skipString() {
        hasEscapes = false;
        if (!skip('"')) {
            return false;
        }
        while (true) {
            skipPlainCharacters();
            int next = at(position++);
            if (next == '"') {
                return true;
            }
            if (!(next == '\\' ? skipEscape() : skipContinuation(next))) {
                return false;
            }
        }
    }

    /** Most of a value's bytes pass through this loop. The bytes of characters beyond ASCII are negative. */
    private void skipPlainCharacters() {
        byte[] bytes = text;
        int index = position;
        while (index <= bytes.length - Long.BYTES && isPlain((long) WORDS.get(bytes, index))) {
            index += Long.BYTES;
        }
        while (index < bytes.length && bytes[index] >= ' ' && bytes[index] != '"' && bytes[index] != '\\') {
            index++;
        }
        position = index;
    }

    /**
     * Tests eight bytes at once. Among ASCII bytes, a subtraction sets a high bit if and only if one of them is below the
     * subtrahend, and the exclusive or turns a quote or a backslash into 0.
     */
    private static boolean isPlain(long word) {
        long control = word - ' ' * EACH_BYTE;
        long quote = (word ^ '"' * EACH_BYTE) - EACH_BYTE;
        long backslash = (word ^ '\\' * EACH_BYTE) - EACH_BYTE;
        return ((word | control | quote | backslash) & 0x80 * EACH_BYTE) == 0;
    }

    private boolean skipEscape() {
        hasEscapes = true;
        int letter = at(position++);
        if (letter != 'u') {
            return letter != END && ESCAPE_LETTERS.indexOf(letter) >= 0;
        }
        position += 4;
        return hexAt(position - 4) >= 0;
    }

    /** Returns the value of four hexadecimal digits, or a negative number. */
    private int hexAt(int start) {
        int value = 0;
        for (int index = start; index < start + 4; index++) {
            int digit = at(index) < 0x80 ? Character.digit(at(index), 16) : -1;
            value = value << 4 | digit;
        }
        return value;
    }

    /** Consumes the rest of a UTF-8 sequence (Unicode standard, table 3-7). A control character is no lead byte. */
    private boolean skipContinuation(int lead) {
        if (lead < 0xc2 || lead > 0xf4) {
            return false;
        }
        int min = lead == 0xe0 ? 0xa0 : lead == 0xf0 ? 0x90 : 0x80;
        int max = lead == 0xed ? 0x9f : lead == 0xf4 ? 0x8f : 0xbf;
        for (int remaining = lead < 0xe0 ? 1 : lead < 0xf0 ? 2 : 3; remaining > 0; remaining--) {
            int next = at(position++);
            if (next < min || next > max) {
                return false;
            }
            min = 0x80;
            max = 0xbf;
        }
        return true;
    }

    /** Returns true if the string that was just consumed, from {@code start} on, has this content. */
    boolean isString(int start, byte[] content) {
        return hasEscapes
                ? Arrays.equals(string(start), content)
                : Arrays.equals(text, start + 1, position - 1, content, 0, content.length);
    }

    /** Returns the content of the string that was just consumed, in the encoding of {@link TermCodec#text}. */
    byte[] string(int start) {
        int end = position - 1;
        if (!hasEscapes) {
            return Arrays.copyOfRange(text, start + 1, end);
        }
        byte[] content = new byte[end - start];
        int length = 0;
        int index = start + 1;
        while (index < end) {
            if (text[index] != '\\') {
                content[length++] = text[index++];
            } else if (text[index + 1] != 'u') {
                content[length++] = (byte) ESCAPED_CHARACTERS.charAt(ESCAPE_LETTERS.indexOf(text[index + 1]));
                index += 2;
            } else {
                int codePoint = escapedCodePoint(index);
                length = TermCodec.putCodePoint(content, length, codePoint);
                index += 6 * Character.charCount(codePoint);
            }
        }
        return Arrays.copyOf(content, length);
    }

    private int escapedCodePoint(int index) {
        char first = (char) hexAt(index + 2);
        if (Character.isHighSurrogate(first) && at(index + 6) == '\\' && at(index + 7) == 'u') {
            char second = (char) hexAt(index + 8);
            return Character.isLowSurrogate(second) ? Character.toCodePoint(first, second) : first;
        }
        return first;
    }
}
