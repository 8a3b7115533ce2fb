package io.whorl.core.store.field;

/**
 * Parses a decimal number as a table or a form has it. Unlike a JSON number, it may have leading zeros.
 *
 * <pre>
 * number = spaces [sign] (digits ["." [digits]] | "." digits) [("e" | "E") [sign] digits] spaces
 * spaces = any number of spaces, tabs, carriage returns and line feeds
 * </pre>
 *
 * <p>Text with a comma is no number, because "1,500" means 1.5 in some countries and 1500 in others.
 */
final class DecimalParser {
    private final byte[] text;
    private int position;

    private DecimalParser(byte[] text) {
        this.text = text;
    }

    /** Returns the exact term of the text, or null if it is not a number. */
    static byte[] term(byte[] text) {
        return new DecimalParser(text).run();
    }

    private byte[] run() {
        skipAll(" \t\r\n");
        int start = position;
        skipOne("+-");
        boolean valid = skipDigits();
        if (skipOne(".")) {
            valid |= skipDigits();
        }
        if (skipOne("eE")) {
            skipOne("+-");
            valid &= skipDigits();
        }
        int end = position;
        skipAll(" \t\r\n");
        return valid && position == text.length ? TermCodec.number(text, start, end) : null;
    }

    private boolean skipDigits() {
        return skipAll("0123456789");
    }

    private boolean skipAll(String characters) {
        boolean found = false;
        while (skipOne(characters)) {
            found = true;
        }
        return found;
    }

    private boolean skipOne(String characters) {
        boolean found = position < text.length && characters.indexOf(text[position] & 0xff) >= 0;
        position += found ? 1 : 0;
        return found;
    }
}
