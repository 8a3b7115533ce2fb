package io.whorl.benchmarks.sidebyside.contender;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Index;
import io.whorl.api.IndexField;
import io.whorl.benchmarks.sidebyside.engine.Engine;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Three Whorl nodes on which a get is a query of an index with one match. */
final class FindEngine implements Engine {
    private static final IndexField<String> KEY = IndexField.text("/key");

    private final List<Whorl> nodes;
    private final List<Bucket<byte[], String>> buckets;
    private final List<Index<String, byte[], String>> indexes;

    FindEngine(Path directory) {
        nodes = WhorlEngine.startThree(directory, UnaryOperator.identity());
        buckets = nodes.stream()
                .map(node -> node.bucket("documents", Codec.bytes(), Codec.utf8()))
                .toList();
        indexes = buckets.stream().map(bucket -> bucket.index(KEY)).toList();
        indexes.forEach(index -> index.awaitBuilt(WhorlEngine.REQUEST_TIMEOUT));
    }

    @Override
    public void put(int caller, byte[] key, byte[] value) {
        buckets.get(caller % nodes.size())
                .put(key, "{\"key\":\"" + text(key) + "\",\"value\":\"" + text(value) + "\"}");
    }

    @Override
    public byte[] get(int caller, byte[] key) {
        List<String> found = indexes.get(caller % nodes.size()).find(text(key)).stream()
                .map(Map.Entry::getValue)
                .toList();
        if (found.isEmpty()) {
            return null;
        }
        String document = found.get(0);
        int end = document.lastIndexOf('"');
        return Base64.getDecoder().decode(document.substring(document.lastIndexOf('"', end - 1) + 1, end));
    }

    private static String text(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    @Override
    public void close() {
        nodes.forEach(Whorl::close);
    }
}
