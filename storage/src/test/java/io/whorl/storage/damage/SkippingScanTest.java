package io.whorl.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.Space;
import io.whorl.storage.TestDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;

class SkippingScanTest {
    @Test
    void an_error_that_shows_no_damage_fails_the_scan_and_is_no_gap(@TempDir Path directory) throws RocksDBException {
        try (TestDatabase database = new TestDatabase(directory);
                ReadOptions withoutDisk = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER)) {
            byte[] key = {1};
            database.writeTable(Space.RECORDS, key);
            RepairableDatabase rocks = database.rocks();
            SkippingScan<RocksIterator> scan = new SkippingScan<>(
                    () -> rocks.db().newIterator(rocks.family(Space.RECORDS), withoutDisk), RocksIterator::key);

            assertThatThrownBy(() -> scan.scan(new KeySpan(key, key), (found, iterator) -> {}))
                    .isInstanceOfSatisfying(
                            RocksDBException.class,
                            error -> assertThat(error.getStatus().getCode()).isEqualTo(Status.Code.Incomplete));
        }
    }

    @Test
    void damage_that_does_not_recur_hides_no_later_key(@TempDir Path directory) throws RocksDBException {
        try (TestDatabase database = new TestDatabase(directory)) {
            byte[] first = {1};
            byte[] last = {3};
            Path table = database.writeTable(Space.RECORDS, first, new byte[] {2}, last);
            RepairableDatabase rocks = database.rocks();
            AtomicInteger iterators = new AtomicInteger();
            SkippingScan<RocksIterator> scan = new SkippingScan<>(
                    () -> {
                        if (iterators.incrementAndGet() <= 2) { // The second flip restores the bit.
                            assertThatCode(() -> TestDatabase.damageMiddle(table))
                                    .doesNotThrowAnyException();
                        }
                        return rocks.db().newIterator(rocks.family(Space.RECORDS));
                    },
                    RocksIterator::key);
            List<Integer> found = new ArrayList<>();

            List<KeySpan> gaps = scan.scan(new KeySpan(first, last), (key, iterator) -> found.add((int) key[0]));

            assertThat(gaps).hasSize(1);
            assertThat(found).containsExactly(1, 2, 3);
        }
    }
}
