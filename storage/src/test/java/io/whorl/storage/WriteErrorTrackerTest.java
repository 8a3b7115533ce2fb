package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

class WriteErrorTrackerTest {
    @Test
    void reports_the_error_of_a_write_until_another_succeeds(@TempDir Path directory) throws Exception {
        RocksDBException followUp = new RocksDBException("Writer has previous error.");
        OpenDatabase database = OpenDatabase.open(directory, RocksOptions.defaults(), RocksMemory.defaults());
        RocksHandles rocks = database.rocks();
        try (WriteBatch batch = new WriteBatch();
                WriteOptions invalid = new WriteOptions().setSync(true).setDisableWAL(true)) {
            assertThatThrownBy(() -> rocks.write(invalid, batch))
                    .isSameAs(rocks.writeErrors().onFailure(followUp));

            rocks.write(rocks.blockingWriteOptions(), batch);

            assertThat(rocks.writeErrors().onFailure(followUp)).isSameAs(followUp);
        } finally {
            database.close();
        }
    }

    @Test
    void neither_a_stall_nor_a_full_disk_hides_a_broken_disk() {
        WriteErrorTracker tracker = new WriteErrorTracker(false);
        RocksDBException broken = new RocksDBException("Input/output error");
        tracker.onFailure(new RocksDBException("No space left on device"));
        assertThat(tracker.onFailure(broken)).isSameAs(broken);

        tracker.onFailure(new RocksDBException(new Status(Status.Code.Incomplete, Status.SubCode.None, "stall")));
        assertThat(tracker.onFailure(new RocksDBException("Writer has previous error.")))
                .isSameAs(broken);
    }
}
