package io.whorl.internal.settings;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The value of an option that no shell may have processed. Operators write such values as they would in a shell, with
 * quotes, a comment or {@code ~}. Almost any text is a valid file name, so nothing else would reveal a misreading: a
 * server would create a directory named {@code ~}, and serve an empty cluster from it.
 *
 * <p>Such a directory may exist and hold a node's data. So if a file has the literal name, that file is meant.
 *
 * @param literal the value with its quotes and its comment
 * @param text the value without them
 */
public record OptionText(String literal, String text) {
    private static final String QUOTED = "\"(?<double>[^\"]*)\"|'(?<single>[^']*)'";
    private static final Pattern ARGUMENT = Pattern.compile(QUOTED);

    private static final Pattern QUOTED_LINE = Pattern.compile("(?s)(?:" + QUOTED + ")\\h*(?:(?:[#;]|//\\h).*)?");

    /** As in a shell, a comment begins only after a space. */
    private static final Pattern COMMENT = Pattern.compile("(?s)(?:^#|\\h(?:[#;]|//\\h)).*");

    /** Includes the no-break space, which text that is copied from a web page often has. */
    private static final Pattern OUTER_SPACE = Pattern.compile("^\\h+|\\h+$");

    private static final Pattern STRAY_QUOTE = Pattern.compile("^[\"'`\u2018-\u201f]|[\"\u201c\u201d]$");
    private static final Pattern VARIABLE =
            Pattern.compile("(?:^|[/\\\\])\\$[a-z]|\\$[{(]|\\$[A-Z_]{2}|%[A-Za-z_]{3,}%");
    private static final Pattern SEPARATOR = Pattern.compile("[/" + Pattern.quote(File.separator) + "]|\\z");

    /** Removes the quotes around an argument, which remain if a container's manifest has them. */
    public static OptionText ofArgument(String argument) {
        Matcher quoted = ARGUMENT.matcher(argument);
        return new OptionText(argument, quoted.matches() ? content(quoted) : argument);
    }

    /** Removes the quotes and the comment from a value in a file, or in a variable that may come from a file. */
    public static OptionText ofLine(String value) {
        String literal = value.strip();
        Matcher quoted = QUOTED_LINE.matcher(trim(literal));
        return new OptionText(
                literal,
                quoted.matches()
                        ? content(quoted)
                        : trim(COMMENT.matcher(literal).replaceFirst("")));
    }

    private static String trim(String text) {
        return OUTER_SPACE.matcher(text).replaceAll("");
    }

    private static String content(Matcher quoted) {
        return quoted.group(quoted.group("double") != null ? "double" : "single");
    }

    /**
     * Returns the file that the value names.
     *
     * @param home the directory for which {@code ~} stands
     * @throws IllegalArgumentException if the name is invalid or ambiguous. The message does not say which option it is
     */
    public Path toPath(Optional<String> home) {
        Optional<Path> literalFile = literalFile();
        Path meant;
        try {
            meant = FileNames.toPath(expand(home));
        } catch (IllegalArgumentException e) {
            return literalFile.orElseThrow(() -> e);
        }
        if (literalFile.isEmpty() || literalFile.get().equals(meant)) {
            return meant;
        }
        if (hasContent(meant) && !isSameFile(meant, literalFile.get())) {
            throw new IllegalArgumentException("the name is ambiguous, because both '" + meant.toAbsolutePath()
                    + "' and '" + literalFile.get().toAbsolutePath() + "' exist; give the full path of the right one,"
                    + " in single quotes");
        }
        return literalFile.get();
    }

    /** Returns true if {@link #toPath} chooses a file whose name includes the quotes, the comment or the tilde. */
    public boolean namesLiteralFile() {
        return (!literal.equals(text) || text.startsWith("~")) && literalFile().isPresent();
    }

    private Optional<Path> literalFile() {
        return validPath(literal).filter(OptionText::hasContent);
    }

    private String expand(Optional<String> home) {
        if (text.isEmpty() && !literal.isEmpty()) {
            throw new IllegalArgumentException("the name is empty");
        }
        if (STRAY_QUOTE.matcher(text).find() && !existsUpTo(text, text.length())) {
            throw new IllegalArgumentException(
                    "a quote is not part of a pair; put straight quotes around the whole" + " name, or leave them out");
        }
        String name = text.startsWith("~") ? expandTilde(home) : text;
        Matcher variable = VARIABLE.matcher(name);
        if (variable.find() && !existsUpTo(name, variable.end())) {
            throw new IllegalArgumentException(
                    "variables in a file's name are not replaced; write the path in full, or begin it with ~/");
        }
        return name;
    }

    private String expandTilde(Optional<String> home) {
        if (endOfElement(text, 0) == 1) {
            return home.orElseThrow(() -> new IllegalArgumentException(
                            "~ stands for the home directory, but HOME is not set; write the path in full"))
                    + text.substring(1);
        }
        if (existsUpTo(text, 0)) {
            return text;
        }
        throw new IllegalArgumentException("only ~/ stands for a home directory; write the path in full, or put ./"
                + " before a name that begins with ~");
    }

    /** Returns true if the path exists as far as the element that has the character at this index. */
    private static boolean existsUpTo(String name, int index) {
        return validPath(name.substring(0, endOfElement(name, index)))
                .filter(Files::exists)
                .isPresent();
    }

    private static int endOfElement(String name, int index) {
        Matcher separator = SEPARATOR.matcher(name);
        return separator.find(index) ? separator.start() : name.length();
    }

    private static Optional<Path> validPath(String name) {
        try {
            return name.isEmpty() ? Optional.empty() : Optional.of(FileNames.toPath(name));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    /** An empty directory does not count: a service manager or a failed start may have created it. */
    private static boolean hasContent(Path path) {
        if (!Files.isDirectory(path)) {
            return Files.exists(path);
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.findAny().isPresent();
        } catch (IOException unreadable) {
            return true;
        }
    }

    private static boolean isSameFile(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException unreadable) {
            return false;
        }
    }
}
