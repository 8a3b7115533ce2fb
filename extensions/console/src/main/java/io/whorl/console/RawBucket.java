package io.whorl.console;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.api.Counters;
import io.whorl.api.Held;
import io.whorl.api.KeyReport;
import io.whorl.api.Page;
import io.whorl.api.Registers;
import io.whorl.api.Scan;
import io.whorl.api.Versioned;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads a bucket of any kind as bytes. The console does not know the application's codecs. */
record RawBucket(BucketOperations cluster, String name, BucketOptions options) {

    /**
     * The present state of a key.
     *
     * @param values the siblings; a counter's total as decimal text; none if the key is absent
     */
    record RawValues(List<byte[]> values, Optional<Instant> expiry) {}

    /** Passes the stored bytes of a key through, also those of a composite key. */
    private record StoredKeyCodec(boolean isComposite) implements Codec<ByteBuffer> {
        @Override
        public byte[] encode(ByteBuffer key) {
            return key.array();
        }

        @Override
        public ByteBuffer decode(byte[] bytes) {
            return ByteBuffer.wrap(bytes);
        }
    }

    /**
     * Reads one page.
     *
     * @param prefix the beginning of the keys; in a bucket with composite keys, a whole partition part. Empty for all
     * @param token where to resume; empty for the first page
     */
    Page<ByteBuffer, RawValues> page(String prefix, String token, int maxKeys) {
        if (options.counters()) {
            return convert(narrow(counters().scan(), prefix, token, maxKeys), RawBucket::ofCount);
        }
        if (options.linearizable()) {
            return convert(narrow(registers().scan(), prefix, token, maxKeys), held -> ofRegister(Optional.of(held)));
        }
        return convert(narrow(bucket().scanVersions(), prefix, token, maxKeys), RawBucket::ofVersions);
    }

    private <V> Page<ByteBuffer, V> narrow(Scan<ByteBuffer, V> all, String prefix, String token, int maxKeys) {
        Scan<ByteBuffer, V> scan = all.limit(maxKeys);
        if (!prefix.isEmpty()) {
            byte[] bytes = Codec.utf8().encode(prefix);
            scan = scan.prefix(ByteBuffer.wrap(
                    options.partitionKeys() ? composite().encode(new CompositeKey<>(bytes, Optional.empty())) : bytes));
        }
        return (token.isEmpty() ? scan : scan.after(token)).page();
    }

    private static <V> Page<ByteBuffer, RawValues> convert(Page<ByteBuffer, V> page, Function<V, RawValues> values) {
        return new Page<>(
                page.entries().stream()
                        .map(entry -> Map.entry(entry.getKey(), values.apply(entry.getValue())))
                        .toList(),
                page.next());
    }

    RawValues read(ByteBuffer key) {
        if (options.counters()) {
            return ofCount(counters().get(key));
        }
        return options.linearizable() ? ofRegister(registers().get(key)) : ofVersions(bucket().fetch(key));
    }

    /** Returns the versions on each node; empty for registers, which cannot report them. */
    Optional<KeyReport> explain(ByteBuffer key) {
        if (options.linearizable()) {
            return Optional.empty();
        }
        return Optional.of(options.counters() ? counters().explain(key) : bucket().explain(key));
    }

    /** Returns the key itself, or the two parts of a composite key. */
    List<byte[]> parts(ByteBuffer key) {
        if (!options.partitionKeys()) {
            return List.of(key.array());
        }
        CompositeKey<byte[], byte[]> parts = composite().decode(key.array());
        return Stream.concat(Stream.of(parts.partition()), parts.sort().stream())
                .toList();
    }

    private static RawValues ofCount(long count) {
        return new RawValues(List.of(Codec.utf8().encode(Long.toString(count))), Optional.empty());
    }

    private static RawValues ofRegister(Optional<Held<byte[]>> register) {
        return new RawValues(register.map(Held::value).stream().toList(), Optional.empty());
    }

    private static RawValues ofVersions(Versioned<byte[]> versions) {
        return new RawValues(versions.values(), versions.expiry());
    }

    private Bucket<ByteBuffer, byte[]> bucket() {
        return cluster.bucket(name, keys(), Codec.bytes());
    }

    private Counters<ByteBuffer> counters() {
        return cluster.counters(name, keys());
    }

    private Registers<ByteBuffer, byte[]> registers() {
        return cluster.registers(name, keys(), Codec.bytes());
    }

    private Codec<ByteBuffer> keys() {
        return new StoredKeyCodec(options.partitionKeys());
    }

    private static Codec<CompositeKey<byte[], byte[]>> composite() {
        return Codec.composite(Codec.bytes(), Codec.bytes());
    }
}
