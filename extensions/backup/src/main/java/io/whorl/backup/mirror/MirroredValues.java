package io.whorl.backup.mirror;

import io.whorl.api.AsyncBucket;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.CausalContext;
import io.whorl.api.Changes;
import io.whorl.api.IndexField;
import io.whorl.api.KeyEvent;
import io.whorl.api.ReadOptions;
import io.whorl.api.Scan;
import io.whorl.api.Versioned;
import io.whorl.backup.bucket.BackupEntry;
import io.whorl.backup.bucket.RequestRetrier;
import io.whorl.backup.mirror.KeyCopy.ValueCopy;
import io.whorl.internal.platform.Platform;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An ordinary bucket. A bucket of sets is one too: each element is a composite key with an empty value. */
final class MirroredValues extends MirroredBucket<byte[]> {
    private static final Logger LOG = LoggerFactory.getLogger(MirroredValues.class);

    private final Bucket<ByteBuffer, byte[]> bucket;

    MirroredValues(Platform platform, Bucket<ByteBuffer, byte[]> bucket, BucketOptions options) {
        super(platform, options);
        this.bucket = bucket;
    }

    void createIndex(IndexField<?> field) {
        bucket.index(field);
    }

    @Override
    Changes<ByteBuffer, byte[]> changes() {
        return bucket.changes();
    }

    @Override
    KeyCopy copyOf(KeyEvent.Changed<ByteBuffer, byte[]> change) {
        return KeyCopy.of(change.key(), change.now(), Function.identity());
    }

    @Override
    Scan<ByteBuffer, Versioned<byte[]>> scan(ReadOptions reading) {
        return bucket.with(reading).scanVersions();
    }

    @Override
    KeyCopy copyOf(ByteBuffer key, Versioned<byte[]> scanned) {
        return KeyCopy.of(key, scanned, Function.identity());
    }

    @Override
    boolean takesDefaultExpiry(ValueCopy value) {
        return value.expiry() == ValueCopy.NEVER
                && bucket.options().expireAfter().isEmpty();
    }

    @Override
    List<KeyCopy> read(List<ByteBuffer> keys, ReadOptions reading) {
        AsyncBucket<ByteBuffer, byte[]> reader = bucket.with(reading).async();
        return forAll(keys, key -> reader.fetch(key).thenApply(state -> copyOf(key, state)));
    }

    @Override
    void write(List<KeyCopy> copies, LongSupplier clock) {
        List<ByteBuffer> deleted = new ArrayList<>();
        Map<ByteBuffer, byte[]> plain = new LinkedHashMap<>();
        List<KeyCopy> expiring = new ArrayList<>();
        for (KeyCopy delivered : copies) {
            KeyCopy copy = delivered.liveAt(clock.getAsLong());
            if (copy.isAbsent()) {
                deleted.add(copy.key());
            } else if (copy.values().size() > 1) {
                writeSiblings(copy, clock);
            } else if (takesDefaultExpiry(copy.values().get(0))) {
                plain.put(copy.key(), copy.values().get(0).bytes().array());
            } else {
                expiring.add(copy);
            }
        }
        bucket.with(writing()).deleteAll(deleted);
        bucket.with(writing()).putAll(plain);
        forAll(expiring, copy -> {
            ValueCopy value = copy.values().get(0);
            return bucket.with(writing(value, clock.getAsLong()))
                    .async()
                    .put(copy.key(), value.bytes().array());
        });
    }

    /** Writes all values with the same causal context, so that they become siblings. The newest is written last. */
    private void writeSiblings(KeyCopy copy, LongSupplier clock) {
        BackupEntry entry = new BackupEntry(
                copy.key().array(),
                0,
                copy.values().stream().map(value -> value.bytes().array()).toList());
        int count = entry.valuesWithinLimit().size();
        if (count < copy.values().size()) {
            LOG.warn(
                    "The siblings of key {} in bucket '{}' exceed what puts accept; the spare gets the newest {}",
                    entry.keyForMessage(),
                    bucket.name(),
                    count);
        }
        CausalContext context = bucket.fetch(copy.key()).context();
        for (int i = count - 1; i >= 0; i--) {
            ValueCopy value = copy.values().get(i);
            // Writes to a key with many siblings are throttled, and starting over would be throttled again.
            RequestRetrier.untilAdmitted(
                    platform,
                    () -> bucket.with(writing(value, clock.getAsLong()))
                            .put(copy.key(), value.bytes().array(), context));
        }
    }
}
