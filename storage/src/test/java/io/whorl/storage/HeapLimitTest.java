package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.WriteBatch;
import org.junit.jupiter.api.Test;

class HeapLimitTest {
    private final HeapLimit limit = new HeapLimit(8_000);
    private final HeapStorageEngine engine = new HeapStorageEngine().limitTo(limit);

    private static byte[] key(int number) {
        return new byte[] {(byte) number};
    }

    private static WriteBatch put(Space space, int key, int valueSize) {
        return new WriteBatch().put(space, key(key), new byte[valueSize]);
    }

    @Test
    void overwrites_deletes_and_range_deletes_give_back_what_was_counted() {
        engine.apply(put(Space.RECORDS, 1, 1_000).put(Space.RECORDS, key(1), new byte[8]));
        assertThat(limit.usedBytes()).as("a tree node and two arrays").isEqualTo(40 + 24 + 24);
        engine.apply(put(Space.DOTS, 1, 100).put(Space.DOTS, key(2), new byte[100]));
        engine.apply(new WriteBatch()
                .delete(Space.RECORDS, key(1))
                .delete(Space.RECORDS, key(9))
                .deleteRange(Space.DOTS, key(0), key(5)));
        assertThat(limit.usedBytes()).isZero();
    }

    @Test
    void callers_are_rejected_before_replicated_writes_are() {
        engine.apply(put(Space.RECORDS, 1, 6_800));
        assertThatThrownBy(() -> engine.requireSpace(300))
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.isFull()).isTrue());
        assertThat(engine.hasSpace()).isFalse();
        assertThat(engine.hasReserve()).isTrue();
        engine.apply(put(Space.RECORDS, 2, 300));
    }

    @Test
    void a_full_engine_rejects_values_and_hints_but_accepts_metadata_and_deletes() {
        engine.apply(put(Space.RECORDS, 1, 7_800).put(Space.RECORDS, key(2), new byte[1]));
        for (Space space : new Space[] {Space.RECORDS, Space.HINTS}) {
            assertThatThrownBy(() -> engine.apply(put(space, 3, 100))).isInstanceOf(StorageException.class);
            assertThat(engine.get(space, key(3))).isNull();
        }
        engine.apply(put(Space.META, 1, 2_000));
        engine.apply(put(Space.DOTS, 1, 100).delete(Space.RECORDS, key(2)));
        assertThat(engine.get(Space.RECORDS, key(2))).isNull();
    }

    @Test
    void engines_share_a_limit_until_they_are_closed() {
        HeapStorageEngine other = new HeapStorageEngine().limitTo(limit);
        other.apply(put(Space.RECORDS, 1, 5_000));
        assertThatThrownBy(() -> engine.apply(put(Space.RECORDS, 1, 5_000))).isInstanceOf(StorageException.class);
        other.close();
        engine.apply(put(Space.RECORDS, 1, 5_000));
        assertThat(engine.hasSpace()).isTrue();
    }
}
