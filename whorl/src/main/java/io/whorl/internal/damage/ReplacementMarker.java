package io.whorl.internal.damage;

import io.whorl.core.version.ByteWriter;
import io.whorl.storage.directory.SealedFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files in a database that record how far its {@link SelfReplacement} has come. */
enum ReplacementMarker {
    /** The node has tried to pass its writes on, so the next start replaces the database. */
    HANDING_OVER("HANDING-OVER"),

    /**
     * Makes the next start use the database if it still opens. The cluster may need this member, for example to replace
     * another one first.
     */
    NOT_ADMITTED("NOT-ADMITTED"),

    /** The database of a former member has no records, registers or hints, so it is deleted once the node has joined again. */
    EMPTY("EMPTY"),

    /** The member was removed while the remaining members had every write that it had acknowledged. */
    REDUNDANT("REDUNDANT");

    private final String file;

    ReplacementMarker(String file) {
        this.file = file;
    }

    boolean isIn(Path database) {
        return Files.exists(database.resolve(file));
    }

    void write(Path database) {
        SealedFile.write(database.resolve(file), new ByteWriter());
    }

    /** Returns true if the marker was present and is deleted. */
    boolean delete(Path database) {
        return database.resolve(file).toFile().delete();
    }
}
