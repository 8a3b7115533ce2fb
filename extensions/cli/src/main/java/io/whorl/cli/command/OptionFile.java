package io.whorl.cli.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the configuration file of a client or a server. Its lines are those of a properties file, except that a
 * backslash is an ordinary character, as a Windows path needs. Only between the elements of a list does a backslash
 * continue a line.
 */
public final class OptionFile {
    private static final Pattern OPTION = Pattern.compile("(?s)([^=:\\s]*)\\s*[=:]?(.*)");
    private static final Pattern NO_OPTION = Pattern.compile("(?s)\\h*([#!;].*)?");
    private static final Pattern BEFORE_ELEMENT = Pattern.compile("(?s).*[,=]\\s*\\\\");

    private OptionFile() {}

    /**
     * Returns the values by name, with their quotes and comments, which {@link OptionText#ofLine} removes. If a name
     * occurs twice, the later line counts.
     *
     * @throws UncheckedIOException if the file cannot be read, or is not text
     */
    public static SortedMap<String, String> read(Path file) {
        SortedMap<String, String> values = new TreeMap<>();
        Deque<String> lines =
                new ArrayDeque<>(decode(file).lines().map(String::strip).toList());
        while (!lines.isEmpty()) {
            String line = lines.remove();
            if (NO_OPTION.matcher(line).matches()) {
                continue;
            }
            while (!lines.isEmpty() && continues(line, lines.element())) {
                line = line.substring(0, line.length() - 1) + lines.remove();
            }
            Matcher option = OPTION.matcher(line);
            if (option.matches()) {
                values.put(option.group(1), option.group(2).strip());
            }
        }
        return values;
    }

    private static boolean continues(String line, String next) {
        return BEFORE_ELEMENT.matcher(line).matches() || (line.endsWith("\\") && next.startsWith(","));
    }

    private static String decode(Path file) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            String text =
                    charsetOf(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            if (text.indexOf('\0') >= 0) {
                throw new CharacterCodingException();
            }
            return text.replaceFirst("^\ufeff", "");
        } catch (CharacterCodingException e) {
            throw new UncheckedIOException("cannot read " + file + ": it is not UTF-8 text; save it as UTF-8", e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + e, e);
        }
    }

    /** Windows PowerShell redirects output to UTF-16 with a byte order mark. */
    private static Charset charsetOf(byte[] bytes) {
        char first = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        return first == 0xfeff || first == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }
}
