package io.whorl.storage.files;

import io.whorl.core.spi.Space;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.rocksdb.LiveFileMetaData;

/** The names by which RocksDB knows column families and table files. */
public final class RocksNames {
    private RocksNames() {}

    public static byte[] familyName(Space space) {
        return space.name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII);
    }

    public static String nameOf(LiveFileMetaData table) {
        return table.fileName().replace("/", "");
    }

    /** Returns empty for a file of the journal. */
    public static Optional<Space> spaceOf(LiveFileMetaData table) {
        return spaceOf(table.columnFamilyName());
    }

    /** Returns empty for the journal's column family. */
    public static Optional<Space> spaceOf(byte[] familyName) {
        return Arrays.stream(Space.values())
                .filter(space -> Arrays.equals(familyName(space), familyName))
                .findAny();
    }
}
