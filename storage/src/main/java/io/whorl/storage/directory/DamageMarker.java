package io.whorl.storage.directory;

import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code DAMAGED}, which names a table file that the engine cannot repair. Every start verifies that table file
 * again, and deletes the marker if the damage is gone.
 */
public final class DamageMarker {
    private static final Logger LOG = LoggerFactory.getLogger(DamageMarker.class);

    private final Path file;

    public DamageMarker(Path database) {
        this.file = database.resolve("DAMAGED");
    }

    /** Returns the name of the damaged table file, if there is one. */
    public Optional<String> table() {
        return SealedFile.read(file).map(ByteReader::text);
    }

    /** Records and logs that a table file is beyond repair. */
    public void write(String table, String reason) {
        LOG.error("{} cannot be repaired: {}. Check the disk", file.resolveSibling(table), reason);
        SealedFile.write(file, new ByteWriter().text(table));
    }

    public void delete() {
        file.toFile().delete();
    }
}
