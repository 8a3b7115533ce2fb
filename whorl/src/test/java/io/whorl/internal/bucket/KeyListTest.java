package io.whorl.internal.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Codec;
import io.whorl.api.OverloadedException;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.Encoding;
import java.lang.reflect.Proxy;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the limit of a bulk call on a heap that garbage keeps full. */
class KeyListTest {
    private static final long HEAP_BYTES = 1_000_000;

    /** Enough for half of the heap. */
    private static final int LARGE_CALL_KEYS = 3_000;

    private long liveBytes = HEAP_BYTES * 6 / 10;
    private int collections;

    private final Platform platform = (Platform) Proxy.newProxyInstance(
            Platform.class.getClassLoader(),
            new Class<?>[] {Platform.class},
            (proxy, method, arguments) -> method.getName().equals("liveHeapBytes") ? collect() : HEAP_BYTES);

    private final KeyList<Integer> keys = new KeyList<>(new Encoding<>(Codec.int32(), Codec.utf8(), 100), platform);

    private long collect() {
        collections++;
        return liveBytes;
    }

    @Test
    void garbage_does_not_fail_a_large_call() {
        IntStream.range(0, LARGE_CALL_KEYS).forEach(keys::add);

        assertThat(keys.requestCount()).isEqualTo(LARGE_CALL_KEYS);
        assertThat(collections).isBetween(1, 4);
    }

    @Test
    void live_objects_fail_a_large_call() {
        liveBytes = HEAP_BYTES * 8 / 10;

        assertThatThrownBy(() -> IntStream.range(0, LARGE_CALL_KEYS).forEach(keys::add))
                .isInstanceOf(OverloadedException.class);
    }

    @Test
    void a_smaller_call_causes_no_collection() {
        IntStream.range(0, LARGE_CALL_KEYS / 3).forEach(keys::add);

        assertThat(collections).isZero();
    }
}
