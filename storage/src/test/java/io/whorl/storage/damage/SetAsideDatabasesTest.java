package io.whorl.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.whorl.storage.directory.DataDirectory;
import io.whorl.support.SymbolicLinks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @Test
    void a_database_returns_with_its_own_markers(@TempDir Path directory) throws IOException {
        DataDirectory data = withDatabase(directory);
        SetAsideDatabases setAside = new SetAsideDatabases(data);
        Files.writeString(data.durableMarker(), "synced");
        Files.writeString(data.openMarker(), "crashed");

        setAside.setAside();
        assertThat(data.durableMarker()).doesNotExist();
        Files.delete(data.openMarker());
        setAside.putBack();

        assertThat(data.durableMarker()).hasContent("synced");
        assertThat(data.openMarker()).hasContent("crashed");
    }

    @Test
    void the_latest_database_has_the_highest_number_of_either_kind(@TempDir Path directory) throws IOException {
        SetAsideDatabases setAside = new SetAsideDatabases(withDatabase(directory));
        Path oldest = Files.createDirectories(directory.resolve("former-2/rocks"));
        Path older = Files.createDirectories(directory.resolve("former-9/rocks"));
        Files.createDirectories(directory.resolve("damaged-1-copy/rocks"));

        setAside.setAside();

        Path latest = directory.resolve("damaged-10/rocks");
        assertThat(setAside.databases()).containsExactly(oldest, older, latest);
        assertThat(setAside.latest()).contains(latest);
    }

    @Test
    void the_original_returns_if_its_copy_cannot_take_its_place(@TempDir Path directory) throws IOException {
        DataDirectory data = withDatabase(directory);

        assertThatThrownBy(new SetAsideDatabases(data)::replaceWithCopy)
                .hasMessageContaining(data.repairCopy().getFileName().toString());

        assertThat(data.database().resolve("000004.sst")).exists();
    }

    @Test
    void deletes_nothing_beside_a_database_that_is_being_put_back(@TempDir Path directory) throws IOException {
        SetAsideDatabases setAside = new SetAsideDatabases(withDatabase(directory));
        setAside.setAside();
        Files.createDirectory(directory.resolve("damaged-1/discarded"));

        assertThat(setAside.deleteDiscardedFile()).isFalse();
    }

    @Test
    void finds_nothing_in_a_directory_that_is_not_a_data_directory(@TempDir Path directory) throws IOException {
        Files.createDirectories(directory.resolve("damaged-1/rocks"));

        assertThat(new SetAsideDatabases(new DataDirectory(directory)).databases())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void every_change_is_durable_before_a_database_moves_and_before_the_call_returns(
            boolean isLinked, @TempDir Path root) throws IOException {
        assumeTrue(root.getFileSystem().supportedFileAttributeViews().contains("posix"), "directories can be synced");
        DataDirectory data = withDatabase(root.resolve("data"));
        if (isLinked) {
            SymbolicLinks.create(data.database(), Files.move(data.database(), root.resolve("db")));
        }
        Files.createFile(data.durableMarker());
        Files.createDirectory(data.repairCopy());
        DirectorySyncChecker checker = new DirectorySyncChecker();
        SetAsideDatabases setAside = new SetAsideDatabases(new DataDirectory(checker.wrap(data.path())));

        setAside.replaceWithCopy();
        checker.assertAllSynced();

        setAside.setAside();
        checker.assertAllSynced();
        assertThat(setAside.databases()).hasSize(2);
    }

    private static DataDirectory withDatabase(Path directory) throws IOException {
        DataDirectory data = new DataDirectory(directory);
        data.prepare();
        Files.createFile(Files.createDirectory(data.database()).resolve("000004.sst"));
        return data;
    }
}
