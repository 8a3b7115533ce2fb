package io.whorl.backup.csv;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Escapes text that a spreadsheet would evaluate as a formula (CSV injection). A spreadsheet evaluates any cell that
 * starts with one of a few characters, such as {@code =}, so such text is prefixed with an apostrophe. Text that
 * already starts with an apostrophe gets a second one, which makes the escaping reversible. A negative number is not a
 * formula, and stays a number.
 */
public final class FormulaEscaper {
    private static final String ESCAPED_PREFIXES = "=+-@\t\r\n'\uff1d\uff0b\uff0d\uff20";
    private static final int MAX_PREFIX_BYTES = 3;
    private static final Pattern NEGATIVE_NUMBER = Pattern.compile("-(\\d++(\\.\\d*+)?|\\.\\d++)([eE][+-]?\\d++)?");

    private FormulaEscaper() {}

    public static String escape(String text) {
        return hasEscapedPrefix(text) && !NEGATIVE_NUMBER.matcher(text).matches() ? "'" + text : text;
    }

    /** Removes the apostrophe from a cell in UTF-8. Some exports have one before negative numbers too. */
    public static byte[] unescape(byte[] cell) {
        boolean escaped = cell.length > 1
                && cell[0] == '\''
                && hasEscapedPrefix(
                        new String(cell, 1, Math.min(MAX_PREFIX_BYTES, cell.length - 1), StandardCharsets.UTF_8));
        return escaped ? Arrays.copyOfRange(cell, 1, cell.length) : cell;
    }

    private static boolean hasEscapedPrefix(String text) {
        return !text.isEmpty() && ESCAPED_PREFIXES.indexOf(text.charAt(0)) >= 0;
    }
}
