package io.whorl.backup.text;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/** Shortens the user's text for a message. A cell can have megabytes, and can contain control characters. */
final class Excerpt {
    /** With the ellipsis and the quotes, an excerpt has at most 80 characters. */
    private static final int MAX_LENGTH = 77;

    private static final int MAX_LIST_LENGTH = 240;

    private Excerpt() {}

    /** Returns the start of the text, with a question mark for each control character. */
    static String of(String text) {
        int end = Math.min(text.length(), MAX_LENGTH);
        if (end < text.length() && Character.isHighSurrogate(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(0, end).replaceAll("\\p{Cc}", "?") + (end < text.length() ? "…" : "");
    }

    static String quoted(String text) {
        return "'" + of(text) + "'";
    }

    static String quoted(byte[] utf8) {
        return quoted(new String(utf8, 0, Math.min(utf8.length, 4 * MAX_LENGTH), StandardCharsets.UTF_8));
    }

    /** Lists the first names in quotes, and counts the others. */
    static String list(List<String> names) {
        return list(names, Excerpt::quoted);
    }

    static String list(List<String> names, UnaryOperator<String> excerpt) {
        StringJoiner list = new StringJoiner(", ");
        for (int i = 0; i < names.size(); i++) {
            String name = excerpt.apply(names.get(i));
            if (list.length() + name.length() > MAX_LIST_LENGTH) {
                return list + " and " + (names.size() - i) + " more";
            }
            list.add(name);
        }
        return list.toString();
    }
}
