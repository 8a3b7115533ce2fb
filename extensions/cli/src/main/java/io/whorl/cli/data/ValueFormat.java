package io.whorl.cli.data;

import io.whorl.api.Codec;
import io.whorl.cli.command.PrintableText;
import java.util.Base64;
import java.util.Optional;

/** How keys or values are written in arguments and in the output. */
enum ValueFormat {
    TEXT,
    BASE64;

    static ValueFormat of(boolean base64) {
        return base64 ? BASE64 : TEXT;
    }

    /** @param role what the argument is, for the error message */
    byte[] parse(String argument, String role) {
        if (this == TEXT) {
            return Codec.utf8().encode(argument);
        }
        try {
            // Tools such as base64(1) break their output into lines.
            return Base64.getDecoder().decode(argument.replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the " + role + " is not valid Base64", e);
        }
    }

    /** Returns the bytes in this format, or empty if they should be text and are not UTF-8. */
    Optional<String> format(byte[] bytes) {
        try {
            return Optional.of(this == TEXT ? Codec.utf8().decode(bytes) : base64(bytes));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the bytes as a field of a tab-separated line. */
    String field(byte[] bytes) {
        return this == TEXT ? PrintableText.field(bytes) : base64(bytes);
    }

    static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
