package io.whorl.internal.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Codec;
import io.whorl.api.Registers;
import io.whorl.api.Scan;
import io.whorl.internal.handle.OneNodeFixture;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScanHandleTest extends OneNodeFixture {

    @Test
    void a_scan_that_skips_empty_partitions_finds_a_single_key_in_any_partition() {
        partitions = 64;
        run(() -> {
            Map<Integer, String> keyOfPartition = new TreeMap<>();
            for (int i = 1_000; keyOfPartition.size() < partitions; i++) {
                keyOfPartition.put(followed().partitionOf(Codec.utf8().encode("k" + i)), "k" + i);
            }

            for (String key : keyOfPartition.values()) {
                texts.put(key, "v");
                assertThat(texts.scan().prefix(key).keys()).containsExactly(key);
            }
        });
    }

    @Test
    void the_parts_of_a_resumed_scan_begin_at_its_token() {
        run(() -> {
            texts.putAll(Map.of("a", "1", "b", "2"));
            String token = texts.scan().pageSize(1).page().next().orElseThrow();

            assertThat(texts.scan().after(token).split(2).stream().flatMap(Scan::keys))
                    .containsExactly("b");
        });
    }

    @Test
    void a_count_of_registers_adds_up_its_pages() {
        run(() -> {
            Registers<String, String> registers = cluster.node(0).registers("names", Codec.utf8(), Codec.utf8());
            IntStream.rangeClosed(0, ScanHandle.MAX_PAGE_KEYS).forEach(i -> registers.putIfAbsent("k" + i, "v"));

            assertThat(registers.asMap().size()).isEqualTo(ScanHandle.MAX_PAGE_KEYS + 1);
        });
    }

    @Test
    void clear_continues_beyond_the_first_page() {
        run(() -> {
            IntStream.rangeClosed(0, ScanHandle.MAX_PAGE_KEYS).forEach(i -> texts.put("k" + i, "v"));

            texts.clear();

            assertThat(texts.scan().count()).isZero();
        });
    }
}
