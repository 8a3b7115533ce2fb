package io.whorl.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.Space;
import io.whorl.storage.TestDatabase;
import io.whorl.storage.files.RocksNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

/** Tests that a file which cannot be accessed for the moment counts neither as damaged nor as intact. */
class TableDamageTest {
    private TestDatabase database;
    private RepairableDatabase rocks;
    private Path file;
    private LiveFileMetaData table;

    @BeforeEach
    void hide_a_table_file(@TempDir Path directory) throws IOException, RocksDBException {
        database = new TestDatabase(directory);
        rocks = database.rocks();
        file = database.writeTable(Space.RECORDS, new byte[1]);
        table = rocks.tables(Space.RECORDS).get(0);
        database.close();
        Files.move(file, directory.resolve("away"));
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void its_keys_are_not_given_up() {
        assertThatThrownBy(() -> TableFile.scan(file, KeySpan.of(table), (key, entry) -> {}))
                .hasMessageContaining(RocksNames.nameOf(table));
        assertThatThrownBy(() -> TableDamage.find(rocks, table)).hasMessageContaining(RocksNames.nameOf(table));
    }

    @Test
    void it_is_no_reason_to_open_the_database_without_paranoid_checks() {
        assertThatThrownBy(() -> StartupScrub.unopenableTables(rocks, List.of(table)))
                .hasMessageContaining("does not open");
    }

    @Test
    void it_keeps_its_marker() {
        DamageMarker marker = new DamageMarker(rocks.database());
        marker.write(RocksNames.nameOf(table));

        StartupScrub.run(rocks, List.of(table));

        assertThat(marker.table()).isPresent();
    }
}
