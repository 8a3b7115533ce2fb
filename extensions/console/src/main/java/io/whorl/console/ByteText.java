package io.whorl.console;

import io.whorl.api.Codec;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Bytes as the page displays them: as text if they are printable UTF-8, and otherwise as hexadecimal digits.
 *
 * @param size the number of bytes
 * @param truncated whether the text shows only the first of them
 */
record ByteText(String text, boolean hex, int size, boolean truncated) {

    /** Converts bytes to at most {@code maxChars} characters. */
    static ByteText of(byte[] bytes, int maxChars) {
        Optional<String> text = printable(bytes);
        if (text.isEmpty()) {
            int shown = Math.min(bytes.length, maxChars / 3);
            return new ByteText(
                    HexFormat.ofDelimiter(" ").formatHex(bytes, 0, shown), true, bytes.length, shown < bytes.length);
        }
        String whole = text.get();
        if (whole.length() <= maxChars) {
            return new ByteText(whole, false, bytes.length, false);
        }
        int end = Character.isLowSurrogate(whole.charAt(maxChars)) ? maxChars - 1 : maxChars;
        return new ByteText(whole.substring(0, end), false, bytes.length, true);
    }

    private static Optional<String> printable(byte[] bytes) {
        try {
            return Optional.of(Codec.utf8().decode(bytes))
                    .filter(text -> text.chars().noneMatch(ByteText::isUnprintable));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static boolean isUnprintable(int character) {
        return Character.isISOControl(character) && character != '\n' && character != '\r' && character != '\t';
    }
}
