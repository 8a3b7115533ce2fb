package io.whorl.spring.console;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Optional;

/**
 * A file with the console's address, which only the application's user can read. The address contains the token, so it
 * must not appear in the log, which usually has many more readers.
 */
final class ConsoleAddressFile implements AutoCloseable {
    private static final String PREFIX = "whorl-console-";
    private static final String SUFFIX = ".txt";

    private final Path path;
    private final byte[] content;

    private ConsoleAddressFile(Path path, byte[] content) {
        this.path = path;
        this.content = content;
    }

    /**
     * Writes the address.
     *
     * @param target the file to create or replace; if empty, a new file in the temporary directory
     */
    static ConsoleAddressFile write(URI address, Optional<Path> target) throws IOException {
        Path path = target.map(Path::toAbsolutePath).orElse(null);
        if (path != null
                && Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                && !Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(path + " is not a regular file");
        }
        byte[] content = (address + "\n").getBytes(StandardCharsets.UTF_8);
        // A temporary file is private from the start, and renaming it does not adopt an older file's permissions.
        Path temporary = path == null
                ? Files.createTempFile(PREFIX, SUFFIX)
                : Files.createTempFile(path.getParent(), PREFIX, SUFFIX);
        try {
            Files.write(temporary, content);
            return new ConsoleAddressFile(
                    path == null ? temporary : Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE), content);
        } catch (IOException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
    }

    Path path() {
        return path;
    }

    /** Deletes the file, unless the next instance of the application has already replaced it. */
    @Override
    public void close() throws IOException {
        if (Files.exists(path) && Arrays.equals(Files.readAllBytes(path), content)) {
            Files.deleteIfExists(path);
        }
    }
}
