package io.whorl.storage.directory;

import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.MalformedBytesException;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes small files that a node can do without. They are not synced, and a damaged one counts as absent.
 *
 * <p>A file is replaced in place, because a full disk has no room for a second one. The methods are synchronized so that no
 * thread finds it empty meanwhile.
 */
public final class SealedFile {
    private static final Logger LOG = LoggerFactory.getLogger(SealedFile.class);
    private static final byte FORMAT = 1;
    private static final int MAX_BYTES = 1 << 20;

    private SealedFile() {}

    /** Returns the content, or empty if the file is absent or cannot be read. */
    public static synchronized Optional<ByteReader> read(Path file) {
        if (!file.toFile().exists()) {
            return Optional.empty();
        }
        try (FileInputStream in = new FileInputStream(file.toFile())) {
            return Optional.of(ChecksumEnvelope.reader(FORMAT, in.readNBytes(MAX_BYTES)));
        } catch (IOException | MalformedBytesException e) {
            LOG.debug("could not read {}", file, e);
            return Optional.empty();
        }
    }

    /** Replaces the content, and returns false if that has failed. */
    public static synchronized boolean write(Path file, ByteWriter content) {
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            out.write(ChecksumEnvelope.seal(FORMAT, content.toByteArray()));
            return true;
        } catch (IOException e) {
            LOG.debug("could not write {}", file, e);
            return false;
        }
    }
}
