package io.whorl.storage;

import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.Kind;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;

/**
 * What a directory is called when RocksDB is asked to open it.
 *
 * <p>Java writes names in the encoding of the process's locale, RocksDB always in UTF-8. Where the two differ, as for an accent under ISO-8859-1, RocksDB would
 * make another directory. The same happens in every locale to characters beyond U+FFFF, such as emoji, because JNI passes them to RocksDB in
 * modified UTF-8. Then the directory is held open, and named by its descriptor: {@code /proc/self/fd/} and a number.
 */
final class NativeName implements AutoCloseable {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final int ATTEMPTS = 5;

    private final Path path;
    private final AsynchronousFileChannel held;

    private NativeName(Path path, AsynchronousFileChannel held) {
        this.path = path;
        this.held = held;
    }

    /**
     * Finds a name for a directory that exists.
     *
     * @throws StorageException of kind {@code UNUSABLE} if there is none
     */
    static NativeName of(Path directory) throws IOException {
        if (isReadAsNamed(directory)) {
            return new NativeName(directory, null);
        }
        for (int i = 0; Files.isDirectory(DESCRIPTORS) && i < ATTEMPTS; i++) {
            Set<Path> before = descriptors(directory);
            AsynchronousFileChannel held = AsynchronousFileChannel.open(directory, StandardOpenOption.READ);
            Set<Path> opened = descriptors(directory);
            opened.removeAll(before);
            if (opened.size() == 1) {
                return new NativeName(opened.iterator().next(), held);
            }
            // Another thread has opened the directory, too.
            held.close();
        }
        if (hasSupplementaryCharacter(directory)) {
            throw new StorageException(
                    Kind.UNUSABLE,
                    "the data directory " + directory
                            + " has a name that RocksDB cannot use on this system: it contains a"
                            + " character beyond U+FFFF, such as an emoji. Choose a path without such characters");
        }
        throw new StorageException(
                Kind.UNUSABLE,
                "the data directory " + directory
                        + " has a name that RocksDB cannot use: file names of this process are "
                        + System.getProperty("sun.jnu.encoding", "not UTF-8")
                        + ". Start it with a UTF-8 locale (LC_ALL=C.UTF-8), or name a directory in ASCII letters");
    }

    /** A URI has the name's bytes, and tells them as UTF-8. */
    static boolean isReadAsNamed(Path directory) {
        if (hasSupplementaryCharacter(directory)) {
            return false;
        }
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return true;
        }
        String read = directory.toUri().getPath();
        String named = directory.toString();
        return read.equals(named) || read.equals(named + "/");
    }

    private static boolean hasSupplementaryCharacter(Path directory) {
        return directory.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint);
    }

    /** The descriptors of this process by which the directory is open. */
    private static Set<Path> descriptors(Path directory) throws IOException {
        Set<Path> found = new HashSet<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(DESCRIPTORS)) {
            for (Path descriptor : all) {
                if (Files.isDirectory(descriptor) && Files.isSameFile(descriptor, directory)) {
                    found.add(descriptor);
                }
            }
        }
        return found;
    }

    Path path() {
        return path;
    }

    @Override
    public void close() throws IOException {
        if (held != null) {
            held.close();
        }
    }
}
