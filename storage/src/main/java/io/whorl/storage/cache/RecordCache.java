package io.whorl.storage.cache;

import io.whorl.core.spi.StorageEngine.ValueDecoder;
import io.whorl.core.spi.ValuePrefix;
import io.whorl.core.spi.WriteBatch.PutEntry;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.ToLongFunction;

/**
 * A size-bounded row cache on the heap. Memory is allocated on demand up to the bound and is never released.
 * Thread-safe.
 *
 * <p>The cache never holds a stale value, however reads and writes interleave, provided that:
 * <ul>
 *   <li>a writer calls {@link #beginChange} before and {@link #endChange} after it changes a stored value;
 *   <li>a reader obtains the {@link #version} before it reads the value that it passes to {@link #putIfUnchanged}.
 * </ul>
 *
 * <p>Between the writer's two calls, lookups of the key miss.
 */
public final class RecordCache {
    /** The cache is not split into segments smaller than this, so that an entry of a few KiB fits. */
    private static final int MIN_SEGMENT_BYTES = 64 << 10;

    private static final int MAX_SEGMENTS = 64;
    private static final int MAX_SEGMENT_BYTES = 1 << 30;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final CacheSegment[] segments;
    private final long seed;

    /**
     * @param bytes the maximum size; 0 disables caching
     * @param seed a hash seed that differs between caches, so that an attacker cannot choose keys that collide
     * @param limits determines how much of a value is cached
     */
    public RecordCache(long bytes, long seed, CacheSegment.LengthLimits limits) {
        this.seed = seed;
        int count =
                (int) Math.max(1, Math.min(MAX_SEGMENTS, Long.highestOneBit(Math.max(1, bytes / MIN_SEGMENT_BYTES))));
        segments = new CacheSegment[count];
        // The remaining 1/33 is for the hash buckets.
        long segmentBytes = Math.min(MAX_SEGMENT_BYTES, bytes / count / 33 * 32);
        Arrays.setAll(segments, i -> new CacheSegment((int) segmentBytes, limits));
    }

    /** Returns the hash of a key, which callers pass to the other methods along with the key. */
    public int hash(byte[] key) {
        long hash = (seed ^ key.length) * MULTIPLIER;
        int offset = 0;
        for (; offset + Long.BYTES <= key.length; offset += Long.BYTES) {
            hash = mix(hash ^ (long) LONGS.get(key, offset));
        }
        for (; offset < key.length; offset++) {
            hash = mix(hash ^ key[offset]);
        }
        return (int) (hash >>> Integer.SIZE);
    }

    private static long mix(long hash) {
        long product = (hash ^ (hash >>> Integer.SIZE)) * MULTIPLIER;
        return product ^ (product >>> 29);
    }

    private CacheSegment segment(int hash) {
        return segments[(hash >>> 26) & (segments.length - 1)];
    }

    /** Returns a copy of the key's value, or null on a cache miss. */
    public byte[] get(byte[] key, int hash) {
        return read(key, hash, Arrays::copyOfRange);
    }

    /** Decodes the key's value in place. Returns null on a cache miss. */
    public <T> T read(byte[] key, int hash, ValueDecoder<T> decoder) {
        return segment(hash).read(key, hash, decoder);
    }

    /** Decodes a prefix of the key's value, possibly the whole value, in place. Returns null on a cache miss. */
    public <T> T readPrefix(byte[] key, int hash, ValueDecoder<T> decoder) {
        return segment(hash).readPrefix(key, hash, decoder);
    }

    /** Returns a short value or the vouched prefix of a long one, or null on a cache miss. */
    public ValuePrefix getVouchedPrefix(byte[] key, int hash) {
        return segment(hash).getVouchedPrefix(key, hash);
    }

    /** Like {@link #putIfUnchanged}, for a truncated value for which the storage engine vouches. */
    public void putPrefixIfUnchanged(byte[] key, int hash, byte[] prefix, long version) {
        segment(hash).putPrefixIfUnchanged(key, hash, prefix, version);
    }

    /** Returns the version to pass to {@link #putIfUnchanged}. Must be called before the value is read from storage. */
    public long version(int hash) {
        return segment(hash).version(hash);
    }

    /**
     * Caches a value that was read from storage, unless the key may have changed since {@code version} was obtained.
     */
    public void putIfUnchanged(byte[] key, int hash, byte[] value, long version) {
        segment(hash).putIfUnchanged(key, hash, value, version);
    }

    /**
     * Invalidates the key before its stored value changes.
     *
     * @param batch the unique number of the batch that makes the change. A batch may change a key several times
     */
    public void beginChange(byte[] key, int hash, long batch) {
        segment(hash).beginChange(key, hash, batch);
    }

    /**
     * Completes a change. The changes of one batch must be completed in their order.
     *
     * @param put the new value; null if the key was deleted or the outcome is unknown
     */
    public void endChange(byte[] key, int hash, long batch, PutEntry put) {
        segment(hash).endChange(key, hash, batch, put);
    }

    /** Removes all entries. Must be called both before and after a change to a range of keys. */
    public void clear() {
        for (CacheSegment segment : segments) {
            segment.clear();
        }
    }

    /** Returns the number of bytes currently allocated. */
    public long bytes() {
        return sum(CacheSegment::bytes);
    }

    /** Returns the number of cache hits. */
    public long hits() {
        return sum(CacheSegment::hits);
    }

    /** Returns the number of cache misses. */
    public long misses() {
        return sum(CacheSegment::misses);
    }

    private long sum(ToLongFunction<CacheSegment> metric) {
        return Arrays.stream(segments).mapToLong(metric).sum();
    }
}
