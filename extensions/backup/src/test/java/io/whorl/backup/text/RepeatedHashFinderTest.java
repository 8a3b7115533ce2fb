package io.whorl.backup.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepeatedHashFinderTest {
    @ParameterizedTest
    @ValueSource(ints = {7, 512, 1_000, 3_000, 10_000})
    void finds_the_same_hashes_as_a_hash_set(int runLength) throws IOException {
        Set<Long> seen = new HashSet<>();
        Set<Long> repeated = new HashSet<>();
        try (RepeatedHashFinder finder = new RepeatedHashFinder(runLength)) {
            for (long hash : new Random(1).longs(3_000, -10_000, 10_000).toArray()) {
                finder.add(hash);
                if (!seen.add(hash)) {
                    repeated.add(hash);
                }
            }
            assertThat(finder.finish()).isNotEmpty().isEqualTo(repeated);
        }
    }
}
