package io.whorl.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeapEstimatorTest {
    private final HeapEstimator estimator = new HeapEstimator();

    private record Order(Optional<Object> contents, Object catalog) {}

    @Test
    void a_tree_of_small_maps_counts_with_its_nodes_and_not_with_its_encoding() {
        List<Map<String, Integer>> lines = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            lines.add(new LinkedHashMap<>(Map.of("id", 1_000 + i, "qty", 2)));
        }

        // Each line has a map of 56 bytes, a table of 80, two entries of 40, and a number of 16.
        assertThat(estimator.estimate(new Order(Optional.of(lines), null), 1_800))
                .isBetween(23_200L, 30_000L);
    }

    @Test
    void a_value_that_was_compressed_counts_with_its_full_size() {
        assertThat(estimator.estimate(new Order(Optional.of("x".repeat(10_000)), new long[1_000]), 50))
                .isBetween(18_000L, 18_200L);
    }

    @Test
    void what_values_share_is_counted_once() {
        byte[] catalog = new byte[1_000_000];

        assertThat(estimator.estimate(new Order(Optional.empty(), catalog), 10)).isGreaterThan(1_000_000);
        for (int i = 0; i < 3; i++) {
            assertThat(estimator.estimate(new Order(Optional.empty(), catalog), 10))
                    .isEqualTo(40);
        }
    }

    @Test
    void a_cycle_ends_and_a_lazy_collection_is_not_loaded() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        cycle.add(new LazyList());

        assertThat(estimator.estimate(cycle, 1)).isBetween(100L, 200L);
    }

    private static final class LazyList extends AbstractList<String> {
        @Override
        public String get(int index) {
            throw new AssertionError("the list was loaded");
        }

        @Override
        public int size() {
            throw new AssertionError("the list was loaded");
        }
    }
}
