package io.whorl.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks {@code whorl.data-directory} for the syntax of a shell, which Spring Boot takes literally. The node would
 * create a directory of that name, and serve without its data.
 */
final class DataDirectoryProperty {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryProperty.class);
    private static final Pattern QUOTE = Pattern.compile("^[\"'\u2018\u201c]|[\"'\u2019\u201d]$");
    private static final Pattern COMMENT = Pattern.compile("\\s[#;]");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{|(^|[/\\\\])(\\$[A-Z_]+|%\\w+%)([/\\\\]|$)");

    private DataDirectoryProperty() {}

    /**
     * Returns the directory to use. A directory that has the literal name and is not empty is used, because it holds the
     * node's data.
     *
     * @throws IllegalArgumentException if the name is probably not meant literally
     */
    static Path checked(Path configured) {
        Optional<String> mistake = mistakeIn(configured.toString());
        if (mistake.isEmpty()) {
            return configured;
        }
        if (!hasContent(configured)) {
            throw new IllegalArgumentException("whorl.data-directory was <" + configured + ">, which " + mistake.get());
        }
        LOG.warn(
                "whorl.data-directory is taken literally, because the directory {} exists and is not empty",
                configured.toAbsolutePath());
        return configured;
    }

    private static Optional<String> mistakeIn(String name) {
        if (name.startsWith("~")) {
            return Optional.of("begins with ~. Only a shell replaces that; write ${user.home} instead");
        }
        if (COMMENT.matcher(name).find()) {
            return Optional.of("ends with a comment. In a properties file, put the comment on a line of its own");
        }
        if (QUOTE.matcher(name).find()) {
            return Optional.of("has quotes. They would become part of the name; leave them out");
        }
        if (VARIABLE.matcher(name).find()) {
            return Optional.of("refers to a variable that was not replaced. Write it as ${NAME}, and define it");
        }
        if (!name.equals(name.strip())) {
            return Optional.of("begins or ends with white space; remove that");
        }
        return Optional.empty();
    }

    private static boolean hasContent(Path directory) {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isPresent();
        } catch (IOException unreadable) {
            return true; // The node reports why it cannot open the directory.
        }
    }
}
