package io.whorl.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.storage.directory.DataDirectory;
import io.whorl.support.SymbolicLinks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetAsideDatabasesTest {

    @Test
    void sets_a_linked_database_aside_and_puts_it_back_after_a_crash_at_any_step(@TempDir Path root)
            throws IOException {
        DataDirectory data = new DataDirectory(root.resolve("data"));
        data.prepare();
        Path target = Files.createDirectory(root.resolve("db-1"));
        Path table = Files.createFile(target.resolve("000004.sst"));
        Files.createDirectories(root.resolve("db-2.damaged-7/rocks"));
        SymbolicLinks.create(data.database(), Path.of("..", "db-1"));
        SetAsideDatabases setAside = new SetAsideDatabases(data);

        for (boolean isInterrupted : new boolean[] {false, true}) {
            setAside.setAside();
            assertThat(data.database()).isSymbolicLink().isEmptyDirectory();
            assertThat(setAside.databases()).hasSize(1);
            assertThat(root.resolve("db-1.damaged-1/rocks/000004.sst")).exists();
            if (isInterrupted) {
                Files.delete(target);
            }
            assertThat(setAside.isMoveInterrupted()).isEqualTo(isInterrupted);

            setAside.putBack();
            assertThat(table).exists();
            assertThat(root.toFile().list()).containsExactlyInAnyOrder("data", "db-1", "db-2.damaged-7");
        }
    }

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
