package io.whorl.backup.mirror;

import io.whorl.api.AsyncCounters;
import io.whorl.api.BucketOptions;
import io.whorl.api.Changes;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.KeyEvent;
import io.whorl.api.ReadOptions;
import io.whorl.api.Scan;
import io.whorl.api.Versioned;
import io.whorl.backup.mirror.KeyCopy.ValueCopy;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Subtotal;
import io.whorl.internal.handle.AsyncCountersHandle;
import io.whorl.internal.platform.Platform;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** A bucket of counters. A counter cannot be set, so the mirror reads it and adds the difference. */
final class MirroredCounters extends MirroredBucket<Long> {
    private final Counters<ByteBuffer> counters;

    MirroredCounters(Platform platform, Counters<ByteBuffer> counters, BucketOptions options) {
        super(platform, options);
        this.counters = counters;
    }

    @Override
    Changes<ByteBuffer, Long> changes() {
        return counters.changes();
    }

    @Override
    KeyCopy copyOf(KeyEvent.Changed<ByteBuffer, Long> change) {
        return KeyCopy.of(change.key(), change.now(), Codec.int64()::encode);
    }

    @Override
    Scan<ByteBuffer, Versioned<Long>> scan(ReadOptions reading) {
        return counters.with(reading).scanVersions();
    }

    @Override
    KeyCopy copyOf(ByteBuffer key, Versioned<Long> scanned) {
        return copyOfTotal(key, scanned.values().get(0), KeyCopy.historyOf(scanned));
    }

    /** A plain add would leave the spare's counter with an expiry that the source's has lost. */
    @Override
    boolean takesDefaultExpiry(ValueCopy value) {
        return value.expiry() == ValueCopy.UNCHANGED;
    }

    @Override
    List<KeyCopy> read(List<ByteBuffer> keys, ReadOptions reading) {
        AsyncCountersHandle<ByteBuffer> reader =
                (AsyncCountersHandle<ByteBuffer>) counters.with(reading).async();
        return forAll(
                keys,
                key -> reader.read(key)
                        .thenApply(state -> copyOfTotal(key, Subtotal.total(state.siblings()), state.history())));
    }

    /** A read does not distinguish a total of 0 from an absent counter, so both are reported as absent. */
    private static KeyCopy copyOfTotal(ByteBuffer key, long total, DotSet history) {
        ValueCopy value = new ValueCopy(ByteBuffer.wrap(Codec.int64().encode(total)), ValueCopy.UNCHANGED);
        return new KeyCopy(key, total == 0 ? List.of() : List.of(value), history);
    }

    @Override
    void write(List<KeyCopy> copies, LongSupplier clock) {
        AsyncCounters<ByteBuffer> reader = counters.async();
        forAll(copies, delivered -> {
            KeyCopy copy = delivered.liveAt(clock.getAsLong());
            if (copy.isAbsent()) {
                return counters.with(writing()).async().delete(copy.key());
            }
            ValueCopy value = copy.values().get(0);
            long total = Codec.int64().decode(value.bytes().array());
            Counters<ByteBuffer> handle = counters.with(writing(value, clock.getAsLong()));
            AsyncCounters<ByteBuffer> writer =
                    (value.expiry() == ValueCopy.UNCHANGED ? handle.keepingExpiry() : handle).async();
            // Even a difference of 0 is added, because that sets the expiry. The counter may expire between the read
            // and the add, which the new total reveals.
            return reader.get(copy.key())
                    .thenCompose(current -> writer.addAndGet(copy.key(), total - current))
                    .thenCompose(reached -> reached == total
                            ? CompletableFuture.<Void>completedFuture(null)
                            : writer.add(copy.key(), total - reached));
        });
    }
}
