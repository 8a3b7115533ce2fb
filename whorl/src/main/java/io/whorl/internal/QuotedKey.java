package io.whorl.internal;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Formats encoded keys for messages. */
public final class QuotedKey {
    private static final int MAX_QUOTED_CHARACTERS = 77;

    private QuotedKey() {}

    /** Returns the key as text if it is printable UTF-8, and in hexadecimal otherwise. A long key is shortened. */
    public static String of(byte[] key) {
        String text = new String(key, StandardCharsets.UTF_8);
        return text.chars().anyMatch(character -> character == '\uFFFD' || Character.isISOControl(character))
                ? "0x" + shorten(HexFormat.of().formatHex(key))
                : "'" + shorten(text) + "'";
    }

    private static String shorten(String text) {
        return text.codePointCount(0, text.length()) <= MAX_QUOTED_CHARACTERS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_CHARACTERS)) + "…";
    }
}
