package io.whorl.benchmarks.sidebyside.contender;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.View;
import io.whorl.benchmarks.sidebyside.engine.Engine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Three Whorl nodes on RocksDB, each of which serves its reads from a view or from a near cache. */
final class LocalReadEngine implements Engine {
    /** More than any cell has keys, so that every read after the warm-up is a hit. */
    private static final int CACHED_KEYS = 1_000_000;

    private static final Duration CACHED_FOR = Duration.ofDays(1);

    private final List<Whorl> nodes;
    private final List<Bucket<byte[], byte[]>> buckets;
    private final List<UnaryOperator<byte[]>> readers;

    private LocalReadEngine(Path directory, Function<Bucket<byte[], byte[]>, UnaryOperator<byte[]>> reader) {
        this.nodes = WhorlEngine.startThree(Optional.of(directory), UnaryOperator.identity());
        this.buckets = nodes.stream()
                .map(node -> node.bucket("benchmark", Codec.bytes(), Codec.bytes()))
                .toList();
        this.readers = buckets.stream().map(reader).toList();
    }

    static LocalReadEngine withViews(Path directory) {
        return new LocalReadEngine(directory, bucket -> {
            View<byte[], byte[]> view = bucket.view();
            Map<byte[], byte[]> map = view.asMap();
            return key -> {
                byte[] value = map.get(key);
                if (value != null) {
                    return value;
                }
                // The first reads can overtake the last puts that load the data.
                view.awaitCurrent(WhorlEngine.REQUEST_TIMEOUT);
                return map.get(key);
            };
        });
    }

    static LocalReadEngine withNearCaches(Path directory) {
        return new LocalReadEngine(directory, bucket -> {
            Bucket<byte[], byte[]> cached = bucket.cached(CACHED_KEYS, CACHED_FOR);
            return key -> cached.get(key).orElse(null);
        });
    }

    @Override
    public void put(int caller, byte[] key, byte[] value) {
        buckets.get(caller % buckets.size()).put(key, value);
    }

    @Override
    public byte[] get(int caller, byte[] key) {
        return readers.get(caller % readers.size()).apply(key);
    }

    @Override
    public void close() {
        nodes.forEach(Whorl::close);
    }
}
