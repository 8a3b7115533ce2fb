package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.storage.files.TableFile;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksIterator;

class TableFileTest {
    /** Each value is one byte longer than the previous one, and has a block of its own. The last one stays intact. */
    @ParameterizedTest
    @CsvSource({"0, 250", "250, 250", "3000000, 2"})
    void rocksdb_reads_an_emptied_block_of_any_size(int minValueBytes, int blocks, @TempDir Path directory)
            throws Exception {
        NativeLibrary.load();
        try (Options options = new Options()
                        .setCreateIfMissing(true)
                        .setCompressionType(CompressionType.LZ4_COMPRESSION)
                        .setTableFormatConfig(
                                new BlockBasedTableConfig().setFormatVersion(6).setBlockSize(1));
                FlushOptions flush = new FlushOptions()) {
            Path file;
            long dataBytes;
            try (RocksDB db = RocksDB.open(options, directory.toString())) {
                for (int i = 0; i <= blocks; i++) {
                    byte[] value = new byte[minValueBytes + i];
                    new SplittableRandom(i).nextBytes(value);
                    db.put(StorageProcess.key(i), value);
                }
                db.flush(flush);
                file = Path.of(directory + db.getLiveFilesMetaData().get(0).fileName());
                dataBytes =
                        db.getPropertiesOfAllTables().values().iterator().next().getDataSize();
            }
            try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
                bytes.write(new byte[(int) dataBytes - minValueBytes - blocks - 100]);
            }

            try (TableFile table = new TableFile(file)) {
                table.emptyDamagedBlocks();
            }

            try (RocksDB db = RocksDB.openReadOnly(options, directory.toString());
                    RocksIterator entries = db.newIterator()) {
                for (int i = 0; i < blocks; i++) {
                    assertThat(db.get(StorageProcess.key(i))).isNull();
                }
                entries.seekToFirst();
                assertThat(entries.isValid()).isTrue();
                assertThat(entries.key()).isEqualTo(StorageProcess.key(blocks));
                entries.prev();
                assertThat(entries.isValid()).isFalse();
                entries.status();
            }
        }
    }
}
