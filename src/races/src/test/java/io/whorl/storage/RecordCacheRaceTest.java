package io.whorl.storage;

import static io.whorl.races.Race.require;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.WriteBatch;
import io.whorl.races.OneValueEngine;
import io.whorl.races.Race;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the record cache through the engine that uses it, because the order of that engine's calls keeps it correct. */
@Tag("slow")
class RecordCacheRaceTest {
    private static final byte[] KEY = {'k'};

    @Test
    void a_read_that_misses_does_not_cache_a_value_that_a_concurrent_delete_removes() throws Exception {
        Race.explore(MissAndDelete.class);
    }

    public static final class MissAndDelete extends CachedDisk {
        public MissAndDelete() {
            disk.apply(put(1));
        }

        @Override
        public void first() {
            get(cached);
        }

        @Override
        public void second() {
            cached.apply(new WriteBatch().delete(Space.RECORDS, KEY));
        }
    }

    @Test
    void a_cached_value_is_never_older_than_the_stored_one() throws Exception {
        Race.explore(HitAndPut.class);
    }

    public static final class HitAndPut extends CachedDisk {
        public HitAndPut() {
            cached.apply(put(1));
        }

        @Override
        public void first() {
            require(get(disk) <= get(cached), "the cache is not behind the disk");
        }

        @Override
        public void second() {
            cached.apply(put(2));
        }
    }

    @Test
    void two_writers_leave_the_value_that_is_stored() throws Exception {
        Race.explore(TwoPuts.class);
    }

    public static final class TwoPuts extends CachedDisk {
        @Override
        public void first() {
            cached.apply(put(1));
        }

        @Override
        public void second() {
            cached.apply(put(2));
        }
    }

    public abstract static class CachedDisk implements Race {
        final StorageEngine disk = new OneValueEngine();
        final StorageEngine cached = new CachingStorageEngine(disk, 4 << 10, 1);

        @Override
        public void verify() {
            require(get(cached) == get(disk), "the cache agrees with the disk");
        }
    }

    private static WriteBatch put(int value) {
        return new WriteBatch().put(Space.RECORDS, KEY, new byte[] {(byte) value});
    }

    private static int get(StorageEngine engine) {
        byte[] value = engine.get(Space.RECORDS, KEY);
        return value == null ? 0 : value[0];
    }
}
