package io.whorl.backup.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.internal.platform.Platform;
import io.whorl.support.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SpareComparisonTest {
    /** More keys than the first page of a comparison has. */
    private static final int KEYS = 100;

    private final Whorl source =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(1).start();
    private final Whorl spare =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(1).start();
    private final List<Integer> written = new ArrayList<>();
    private final SpareComparison comparison =
            new SpareComparison(Platform.system(), open(source), open(spare), new RecordingSession());
    private boolean mayRemove;

    @AfterEach
    void close() {
        source.close();
        spare.close();
    }

    @BeforeEach
    void fill() {
        for (int key = 0; key < KEYS; key++) {
            orders(source).put(key, "open");
            orders(spare).put(key, "open");
        }
    }

    @Test
    void a_key_that_only_the_spare_has_stays_until_the_session_permits_its_removal() {
        orders(source).delete(0);
        comparison.addUncertain(open(spare).page(Optional.empty()).copies().get(0));

        comparison.compareSomeUncertain();
        assertThat(comparison.compareMissed()).isFalse();
        assertThat(written).isEmpty();

        mayRemove = true;
        assertThat(comparison.compareMissed()).isTrue();
        assertThat(written).containsExactly(0);
    }

    @Test
    void a_new_gap_restarts_a_suspended_comparison_at_the_first_key() {
        orders(source).delete(KEYS - 1);
        comparison.addMissed(key -> true);
        assertThat(comparison.compareMissed()).isFalse();

        orders(source).put(0, "paid");
        comparison.addMissed(key -> true);
        comparison.compareMissed();

        assertThat(written).containsExactly(0);
    }

    @Test
    void all_pages_are_compared_if_any_write_may_have_failed() {
        orders(source).put(KEYS - 1, "paid");
        comparison.makeAllUncertain();

        while (comparison.hasUncertain()) {
            assertThat(comparison.compareSomeUncertain()).isTrue();
        }

        assertThat(written).containsExactly(KEYS - 1);
    }

    private static Bucket<Integer, String> orders(Whorl node) {
        return node.bucket("orders", Codec.int32(), Codec.utf8());
    }

    private static MirroredBucket<?> open(Whorl node) {
        return MirroredBucket.open(node, "orders", orders(node).options());
    }

    private final class RecordingSession implements SpareComparison.ComparingSession {
        @Override
        public <T> T retry(Supplier<T> request) {
            return request.get();
        }

        @Override
        public boolean write(List<KeyCopy> copies) {
            copies.forEach(copy -> written.add(Codec.int32().decode(copy.key().array())));
            return true;
        }

        @Override
        public boolean mayRemove() {
            return mayRemove;
        }
    }
}
