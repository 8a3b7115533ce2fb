package io.whorl.benchmarks.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.BucketOptions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WhorlRecordStoreTest {
    private static final byte[] RECORD = {1};

    @Test
    void a_scan_over_key_groups_returns_what_a_sorted_table_would() {
        List<String> keys = new SplittableRandom(3)
                .longs(300, 0, Long.MAX_VALUE)
                .mapToObj(hash -> String.format(Locale.ROOT, "user%019d", hash))
                .sorted()
                .toList();
        try (Whorl node = Whorl.builder().start()) {
            RecordStore store = WhorlRecordStore.open(node, YcsbWorkload.E.table(), BucketOptions.defaults());
            keys.forEach(key -> store.put(key, RECORD));
            for (int first : new int[] {0, 17, 150, 290, 299}) {
                for (int count : new int[] {1, 2, 100}) {
                    assertThat(KeyGroups.scan(store, keys.get(first), count))
                            .extracting(Map.Entry::getKey)
                            .isEqualTo(keys.subList(first, Math.min(keys.size(), first + count)));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"unordered", YcsbWorkload.ORDERED_TABLE})
    void a_reopened_table_returns_a_record_until_it_is_deleted(String table) {
        try (Whorl node = Whorl.builder().start()) {
            WhorlRecordStore.open(node, table, BucketOptions.defaults()).put("user0123", RECORD);
            RecordStore store = WhorlRecordStore.open(node, table, BucketOptions.defaults());
            assertThat(store.get("user0123")).isEqualTo(RECORD);
            store.delete("user0123");
            assertThat(store.get("user0123")).isNull();
        }
    }
}
