package io.whorl.benchmarks.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ResourceUsageTest {
    @Test
    void sums_the_user_and_system_time_of_the_threads_with_a_name() {
        List<String> threads = List.of(
                "11 (C1 CompilerThre) S 1 2 3 0 -1 64 500 0 0 0 30 4 0 0 20",
                "12 (C2 CompilerThre) S 1 2 3 0 -1 64 500 0 0 0 200 1 0 0 20",
                "13 (rocksdb:low) S 1 2 3 0 -1 64 500 0 0 0 7000 0 0 0 20",
                "");
        assertThat(ResourceUsage.threadMillis(threads, " CompilerThre")).isEqualTo(2_350);
    }
}
