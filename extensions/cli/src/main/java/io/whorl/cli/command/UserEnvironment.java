package io.whorl.cli.command;

import io.whorl.internal.settings.FileNames;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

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
    public Optional<String> home() {
        return FileNames.homes(variables, accountHome).findFirst();
    }

    /** Looks for a file in {@code HOME}, and then in the account's home directory. */
    Optional<Path> findInHome(String fileName) {
        return FileNames.homes(variables, accountHome)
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
}
