package io.whorl.benchmarks.sidebyside.contender;

import io.whorl.core.spi.LossConsent;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.SpaceReserve;
import io.whorl.core.spi.StorageCache;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageMemory;
import io.whorl.core.spi.ValuePrefix;
import io.whorl.core.spi.WriteBatch;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Counts the entries that a node passes to its storage engine to be written or deleted. Counting allocates nothing. */
final class CountingStorageEngine implements StorageEngine {
    private final StorageEngine storage;
    private final LongAdder entries;

    CountingStorageEngine(StorageEngine storage, LongAdder entries) {
        this.storage = storage;
        this.entries = entries;
    }

    @Override
    public void apply(WriteBatch batch) {
        entries.add(batch.changes().size());
        storage.apply(batch);
    }

    @Override
    public PreviousShutdown previousShutdown() {
        return storage.previousShutdown();
    }

    @Override
    public void acknowledgePreviousShutdown() {
        storage.acknowledgePreviousShutdown();
    }

    @Override
    public void allowJournal() {
        storage.allowJournal();
    }

    @Override
    public long position() {
        return storage.position();
    }

    @Override
    public void onFailure(Consumer<StorageException> listener) {
        storage.onFailure(listener);
    }

    @Override
    public Optional<String> purgeObstacle() {
        return storage.purgeObstacle();
    }

    @Override
    public boolean hasSpace() {
        return storage.hasSpace();
    }

    @Override
    public LossConsent lossConsent() {
        return storage.lossConsent();
    }

    @Override
    public Optional<SpaceReserve> reserve() {
        return storage.reserve();
    }

    @Override
    public StorageMemory memory() {
        return storage.memory();
    }

    @Override
    public StorageCache cache() {
        return storage.cache();
    }

    @Override
    public byte[] get(Space space, byte[] key) {
        return storage.get(space, key);
    }

    @Override
    public <T> T read(Space space, byte[] key, ValueDecoder<T> decoder) {
        return storage.read(space, key, decoder);
    }

    @Override
    public <T> T readCachedPrefix(Space space, byte[] key, ValueDecoder<T> decoder) {
        return storage.readCachedPrefix(space, key, decoder);
    }

    @Override
    public Cursor scan(Space space, byte[] from, byte[] to) {
        return storage.scan(space, from, to);
    }

    @Override
    public ValuePrefix getPrefix(Space space, byte[] key) {
        return storage.getPrefix(space, key);
    }

    @Override
    public Cursor scanDescending(Space space, byte[] from, byte[] to) {
        return storage.scanDescending(space, from, to);
    }

    @Override
    public Cursor scanOnce(Space space, byte[] from, byte[] to) {
        return storage.scanOnce(space, from, to);
    }

    @Override
    public long approximateBytes(Space space, byte[] from, byte[] to) {
        return storage.approximateBytes(space, from, to);
    }

    @Override
    public void sync(SyncCallback completion) {
        storage.sync(completion);
    }

    @Override
    public void checkpoint(String directory) {
        storage.checkpoint(directory);
    }

    @Override
    public void close() {
        storage.close();
    }
}
