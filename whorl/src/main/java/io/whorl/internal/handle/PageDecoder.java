package io.whorl.internal.handle;

import io.whorl.api.CodecException;
import io.whorl.api.KeyPage;
import io.whorl.api.Page;
import io.whorl.core.coordinate.read.QuorumScan.ScannedKey;
import io.whorl.core.ring.KeyHash;
import io.whorl.internal.handle.PageFetcher.RawPage;
import io.whorl.internal.handle.PageFetcher.ScanPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decodes the pages of a scan. A page ends before an entry that cannot be decoded, and the page that begins with that
 * entry fails. A caller that continues with the exception's token thus loses that entry and no other.
 *
 * @param partitions the number of partitions of the cluster
 * @param descending whether the scan is descending
 */
record PageDecoder<K>(BucketView<K, ?> view, int partitions, boolean descending) {

    <V> Page<K, V> entries(RawPage raw, ScanHandle.EntryDecoder<V> values) {
        List<Map.Entry<K, V>> entries = new ArrayList<>(raw.entries().size());
        Optional<String> next =
                decode(raw, entry -> Map.entry(key(entry), values.of(entry.key(), entry.result())), entries);
        return new Page<>(entries, next);
    }

    KeyPage<K> keys(RawPage raw) {
        List<K> keys = new ArrayList<>(raw.entries().size());
        Optional<String> next = decode(raw, this::key, keys);
        return new KeyPage<>(keys, next);
    }

    private K key(ScannedKey entry) {
        return view.encoding().decodeKey(entry.key());
    }

    /** Adds the page's entries to {@code decoded}, and returns the token that continues behind the last one added. */
    private <T> Optional<String> decode(RawPage raw, Function<ScannedKey, T> decoder, List<T> decoded) {
        ScannedKey previous = null;
        for (ScannedKey entry : raw.entries()) {
            try {
                decoded.add(decoder.apply(entry));
            } catch (CodecException e) {
                if (previous == null) {
                    throw view.encoding()
                            .undecodableEntry(view.definition().name(), entry.key(), tokenBehind(entry), e);
                }
                return Optional.of(tokenBehind(previous));
            }
            previous = entry;
        }
        if (previous != null && raw.next().filter(next -> !next.isBehindKey()).isPresent()) {
            // Only a token behind a key can name its cluster.
            return Optional.of(tokenBehind(previous));
        }
        return raw.next().map(this::token);
    }

    private String tokenBehind(ScannedKey entry) {
        return token(ScanPosition.behind(partition(entry.key()), entry.key(), descending));
    }

    private int partition(byte[] key) {
        return KeyHash.partition(view.definition().hash(key), partitions);
    }

    private String token(ScanPosition position) {
        return ScanToken.of(view.cluster(), view.definition(), position);
    }
}
