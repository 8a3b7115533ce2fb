package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.spi.Space;
import io.whorl.storage.damage.DamageMarker;
import io.whorl.storage.directory.DirectoryLossSignal;
import io.whorl.storage.directory.FreeSpaceGuard;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseUpkeepTest {

    @Test
    void no_compaction_thread_runs_once_a_file_is_marked_as_damaged(@TempDir Path directory) throws Exception {
        try (TestDatabase database = new TestDatabase(directory);
                DatabaseUpkeep upkeep = upkeepOf((RocksHandles) database.rocks(), directory)) {
            Path table = database.writeTable(Space.RECORDS, new byte[1]);
            upkeep.start();
            assertThat(threadsOf(directory)).hasSize(2);

            upkeep.runOffline(() -> new DamageMarker(table.getParent())
                    .write(table.getFileName().toString()));
            assertThat(threadsOf(directory)).isEmpty();
        }
    }

    private static DatabaseUpkeep upkeepOf(RocksHandles rocks, Path directory) {
        return new DatabaseUpkeep(
                directory,
                rocks,
                new FreeSpaceGuard(directory, 0),
                new DirectoryLossSignal(),
                new DroppedRanges(rocks),
                new TieringPolicy(64 << 10, 1 << 20, 10_000),
                () -> true);
    }

    private static Stream<String> threadsOf(Path directory) {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.endsWith(directory.getFileName().toString()));
    }
}
