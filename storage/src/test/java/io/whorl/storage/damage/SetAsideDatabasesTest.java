package io.whorl.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetAsideDatabasesTest {

    @Test
    void deletes_a_discarded_database_but_no_file_of_an_operator(@TempDir Path directory) throws IOException {
        DataDirectory data = new DataDirectory(directory);
        data.prepare();
        SetAsideDatabases setAside = new SetAsideDatabases(data);
        for (int i = 0; i < 2; i++) {
            Files.createFile(Files.createDirectory(data.database()).resolve("kept-000004.log"));
            setAside.setAside();
        }
        Path dump = Files.createFile(directory.resolve("damaged-1/dump.txt"));
        assertThat(setAside.deleteDiscardedFile()).isFalse();
        assertThat(setAside.databases()).hasSize(2);

        for (Path database : setAside.databases()) {
            setAside.discard(database);
        }
        while (setAside.deleteDiscardedFile()) {
            assertThat(setAside.databases()).isEmpty();
        }

        assertThat(dump.getParent().toFile().list()).containsExactly("dump.txt");
        assertThat(directory.resolve("damaged-2")).doesNotExist();
    }
}
