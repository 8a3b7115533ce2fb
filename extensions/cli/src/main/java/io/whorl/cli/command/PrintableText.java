package io.whorl.cli.command;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Escapes the characters with which stored text could control a terminal or forge a line of output. */
public final class PrintableText {
    private static final HexFormat HEX = HexFormat.of();
    private static final char FIRST_NON_ASCII = 0x80;

    private PrintableText() {}

    /** Escapes control characters other than line feeds and tabs. */
    public static String lines(String text) {
        StringBuilder out = new StringBuilder(text.length());
        for (char character : text.toCharArray()) {
            if (character == '\n' || character == '\t') {
                out.append(character);
            } else {
                append(out, character);
            }
        }
        return out.toString();
    }

    /**
     * Formats bytes as one field of a tab-separated line. Escapes all control characters, backslashes, and bytes that
     * are not UTF-8, so different bytes never give the same field.
     */
    public static String field(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer input = ByteBuffer.wrap(bytes);
        CharBuffer text = CharBuffer.allocate(bytes.length);
        StringBuilder out = new StringBuilder(bytes.length);
        while (input.hasRemaining()) {
            CoderResult result = decoder.decode(input, text.clear(), true);
            for (text.flip(); text.hasRemaining(); ) {
                char character = text.get();
                if (character == '\\') {
                    out.append("\\\\");
                } else {
                    append(out, character);
                }
            }
            if (result.isError()) {
                out.append("\\x").append(HEX.toHexDigits(input.get()));
            }
        }
        return out.toString();
    }

    /** Escapes the characters that the charset lacks, in a form that is also valid in JSON. */
    static String encodable(String text, Charset charset) {
        CharsetEncoder encoder = charset.newEncoder();
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints().mapToObj(Character::toString).forEach(character -> {
            if (encoder.canEncode(character)) {
                out.append(character);
            } else {
                character.chars().forEach(unit -> out.append("\\u").append(HEX.toHexDigits((char) unit)));
            }
        });
        return out.toString();
    }

    /** Returns true for control characters, line separators, and the characters that reverse the text's direction. */
    static boolean isControl(char character) {
        return Character.isISOControl(character)
                || (character >= 0x2028 && character <= 0x202e)
                || (character >= 0x2066 && character <= 0x2069);
    }

    private static void append(StringBuilder out, char character) {
        if (!isControl(character)) {
            out.append(character);
            return;
        }
        out.append(
                switch (character) {
                    case '\n' -> "\\n";
                    case '\r' -> "\\r";
                    case '\t' -> "\\t";
                    default ->
                        character < FIRST_NON_ASCII
                                ? "\\x" + HEX.toHexDigits((byte) character)
                                : "\\u" + HEX.toHexDigits(character);
                });
    }
}
