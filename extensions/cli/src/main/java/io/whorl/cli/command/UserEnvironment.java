package io.whorl.cli.command;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a command learns from its user's session.
 *
 * @param accountHome the home directory that Java reports. On Unix it comes from the user database, whatever {@code
 *     HOME} says, and is {@code ?} for a user without an entry, as in many containers
 */
public record UserEnvironment(Map<String, String> variables, String accountHome) {
    /** No variables and no home directory. */
    public static final UserEnvironment NONE = new UserEnvironment(Map.of(), "");

    /** Returns the environment of the current process. */
    public static UserEnvironment ofProcess() {
        return new UserEnvironment(System.getenv(), System.getProperty("user.home", ""));
    }

    /** Returns the name of the directory for which {@code ~} stands. */
    Optional<String> home() {
        return homes().stream().findFirst();
    }

    /** Looks for a file in {@code HOME}, and then in the account's home directory. */
    Optional<Path> findInHome(String fileName) {
        return homes().stream()
                .flatMap(home -> resolve(home, fileName).stream())
                .filter(Files::exists)
                .findFirst();
    }

    private static Optional<Path> resolve(String home, String fileName) {
        try {
            return Optional.of(Path.of(home, fileName));
        } catch (InvalidPathException notTextInThisLocale) {
            return Optional.empty();
        }
    }

    private List<String> homes() {
        return Stream.of(variables.getOrDefault("HOME", ""), accountHome)
                .filter(home -> new File(home).isAbsolute())
                .toList();
    }
}
