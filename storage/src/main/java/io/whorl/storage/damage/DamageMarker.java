package io.whorl.storage.damage;

import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.storage.directory.SealedFile;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that names a damaged table file. Every start verifies that table file again, and deletes the marker if the damage is
 * gone.
 */
public final class DamageMarker {
    private static final Logger LOG = LoggerFactory.getLogger(DamageMarker.class);

    private final Path file;

    /** Creates the marker {@code DAMAGED}, for a table file for which the node should replace itself. */
    public DamageMarker(Path database) {
        this(database, "DAMAGED");
    }

    private DamageMarker(Path database, String name) {
        this.file = database.resolve(name);
    }

    /** Returns the marker for a table file whose repair might erase the only copy of some data. */
    public static DamageMarker postponed(Path database) {
        return new DamageMarker(database, "REPAIR-POSTPONED");
    }

    public static boolean isAnyIn(Path database) {
        return new DamageMarker(database).table().or(postponed(database)::table).isPresent();
    }

    /** Returns the name of the damaged table file, if there is one. */
    public Optional<String> table() {
        return SealedFile.read(file).map(ByteReader::text);
    }

    public boolean names(String table) {
        return table().filter(table::equals).isPresent();
    }

    /** Records and logs that a table file is beyond repair. */
    public void write(String table, String reason) {
        LOG.error("{} cannot be repaired: {}. Check the disk", file.resolveSibling(table), reason);
        write(table);
    }

    public void write(String table) {
        if (!names(table)) {
            SealedFile.write(file, new ByteWriter().text(table));
        }
    }

    public void delete() {
        file.toFile().delete();
    }
}
