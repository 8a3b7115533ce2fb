package io.whorl.internal.node;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.LossConsent;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageEngine.Cursor;
import io.whorl.core.spi.StorageEngine.SyncCallback;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.WriteBatch;
import io.whorl.storage.HeapStorageEngine;
import java.util.function.Predicate;

/** An in-memory engine whose writes can be made to fail. */
final class FailingEngine implements StorageEngine {
    private final StorageEngine engine = new HeapStorageEngine();
    private volatile StorageErrorType failure;
    private volatile Predicate<ReplicaId> restorable;

    /** Makes every later write fail with this kind of error; null ends the failures. */
    void failWith(StorageErrorType kind) {
        failure = kind;
    }

    /** Returns what the node has last passed to {@link LossConsent#setRestorable}, or null. */
    Predicate<ReplicaId> restorable() {
        return restorable;
    }

    @Override
    public LossConsent lossConsent() {
        return new LossConsent() {
            @Override
            public void setRestorable(Predicate<ReplicaId> replicas) {
                restorable = replicas;
            }
        };
    }

    @Override
    public byte[] get(Space space, byte[] key) {
        return engine.get(space, key);
    }

    @Override
    public Cursor scan(Space space, byte[] from, byte[] to) {
        return engine.scan(space, from, to);
    }

    @Override
    public long approximateBytes(Space space, byte[] from, byte[] to) {
        return engine.approximateBytes(space, from, to);
    }

    @Override
    public void apply(WriteBatch batch) {
        StorageErrorType kind = failure;
        if (kind != null) {
            throw new StorageException(kind, "deliberate " + kind);
        }
        engine.apply(batch);
    }

    @Override
    public void sync(SyncCallback completion) {
        engine.sync(completion);
    }

    @Override
    public void close() {
        engine.close();
    }
}
