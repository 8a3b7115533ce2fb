package io.whorl.internal.settings;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Converts the file names that an operator gives to paths. Java encodes them by the locale, and services and scheduled
 * jobs often have none, which leaves only ASCII.
 */
public final class FileNames {
    private static final String REMEDY = "run the command with LC_ALL=C.UTF-8";
    private static final String STANDARD_STREAM = "-";
    private static final Path TRUE_WORKING_DIRECTORY = Path.of("/proc/self/cwd");

    private FileNames() {}

    /**
     * Returns the path with the given name.
     *
     * @throws IllegalArgumentException if the name is invalid, or would lead to another file than the operator means.
     *     The message does not repeat the name, which may be a private key that was passed by mistake.
     */
    public static Path toPath(String name) {
        Path path;
        try {
            path = Path.of(name);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(
                    name.chars().allMatch(character -> character < 0x80)
                            ? "not the name of a file: " + e.getReason()
                            : "the file's name is not valid text in this locale; " + REMEDY);
        }
        if (!path.isAbsolute() && !name.equals(STANDARD_STREAM) && isWorkingDirectoryMisread()) {
            throw new IllegalArgumentException("the working directory's name is not valid text in this locale, so a"
                    + " relative path would lead elsewhere; " + REMEDY);
        }
        return path;
    }

    /** Returns the user's home directories: that of the variable {@code HOME}, and then that of the account. */
    public static Stream<String> homes(Map<String, String> variables, String accountHome) {
        return Stream.of(variables.getOrDefault("HOME", ""), accountHome).filter(home -> new File(home).isAbsolute());
    }

    /**
     * Java replaces the bytes of the working directory's name that it cannot decode, and resolves relative paths against
     * the result. A backup or a data directory would be created below a second directory with question marks in its name.
     */
    private static boolean isWorkingDirectoryMisread() {
        String name = System.getProperty("user.dir");
        if (name.indexOf('?') < 0 && name.indexOf('\ufffd') < 0) {
            return false;
        }
        Path assumed = Path.of("");
        try {
            return !Files.isDirectory(assumed)
                    || (Files.exists(TRUE_WORKING_DIRECTORY) && !Files.isSameFile(TRUE_WORKING_DIRECTORY, assumed));
        } catch (IOException e) {
            return true;
        }
    }
}
