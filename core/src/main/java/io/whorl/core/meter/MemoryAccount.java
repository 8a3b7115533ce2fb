package io.whorl.core.meter;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Adds up the heap that one node or client uses, and keeps the sum within three quarters of the JVM's maximum. Each use
 * gets what the others leave. Thread-safe and non-blocking.
 *
 * <ul>
 *   <li>The <em>store</em> is the node's caches and its data in memory. It has limits of its own, which the application
 *       may have raised, so it counts with at most half of the heap.
 *   <li><em>Views</em> displace near caches.
 *   <li><em>Near caches</em> get at most a quarter of the heap.
 *   <li><em>Streams</em> get at most an eighth, for the changes that their listeners have not handled, and the keys
 *       that index queries have returned.
 *   <li><em>Requests</em>, with their results and callbacks, get at most a quarter too. A sixteenth is reserved for them.
 * </ul>
 *
 * <p>As the share of the requests fills up, reads of large values wait at 1/2, new updates are rejected at 5/8, large
 * results are discarded at 3/4, and large requests are rejected at 7/8. A callback can therefore still write what it has
 * read. Small requests for registers may exceed the share by 1/8, so that locks and groups keep working.
 * A check and the following charge are separate steps, so each thread can exceed a limit by one request.
 */
public final class MemoryAccount {
    /** The approximate heap of a small request or callback. */
    public static final int REQUEST_BYTES = 1_024;

    /** Values up to this size are small: the limits on the number of requests in flight are enough to bound them. */
    public static final int SMALL_BYTES = 2_048;

    /** How long a rejected caller should wait. */
    public static final long RETRY_NANOS = 100_000_000L;

    /** While requests take less than this, one of any size is admitted. */
    private static final long IDLE_BYTES = 64 << 10;

    private final long heapBytes;
    private final LongSupplier storeBytes;
    private final AtomicLong requestBytes = new AtomicLong();
    private final AtomicLong viewBytes = new AtomicLong();
    private final AtomicLong streamBytes = new AtomicLong();
    private volatile LongSupplier cacheBytes = () -> 0;
    private volatile Runnable trimCaches = () -> {};

    /** Creates the account of a client, which has no store. */
    public MemoryAccount(long maxHeapBytes) {
        this(maxHeapBytes, () -> 0);
    }

    /** @param storeBytes returns the current size of the store, cheaply and on any thread */
    public MemoryAccount(long maxHeapBytes, LongSupplier storeBytes) {
        this.heapBytes = maxHeapBytes;
        this.storeBytes = storeBytes;
    }

    /** Returns an account that admits everything. */
    public static MemoryAccount unlimited() {
        return new MemoryAccount(Long.MAX_VALUE);
    }

    private long reservedBytes() {
        return heapBytes / 16;
    }

    // ---- requests

    /** Returns true if there is memory for an asynchronous request whose keys and values take this size. */
    public boolean admitsRequest(long bytes) {
        return fits(bytes, bytes <= SMALL_BYTES ? 8 : 7);
    }

    /** Like {@link #admitsRequest(long)}, for a request that may be for a register. */
    public boolean admitsRequest(long bytes, boolean isForRegister) {
        return isForRegister && bytes <= SMALL_BYTES ? fits(bytes, 9) : admitsRequest(bytes);
    }

    /** Returns true if a call of several requests may begin. Waiting calls leave room for the requests of running ones. */
    public boolean admitsCall(long bytes) {
        return fits(bytes, 5);
    }

    /** Returns true if the result of a read may wait for its receiver. */
    public boolean admitsResult(long bytes) {
        return bytes <= SMALL_BYTES || fits(bytes, 6);
    }

    /** Returns true if a lane whose reads hold large values may start another read. */
    public boolean admitsRead() {
        return fits(0, 4);
    }

    private boolean fits(long bytes, int eighths) {
        long used = requestBytes.get();
        return used < IDLE_BYTES
                || used + bytes <= reservedBytes() / 2
                || used + bytes <= maxRequestBytes() / 8 * eighths;
    }

    /** Counts memory of a request, whatever the limit. */
    public void charge(long bytes) {
        requestBytes.addAndGet(bytes);
    }

    /** Undoes a {@link #charge}. */
    public void release(long bytes) {
        requestBytes.addAndGet(-bytes);
    }

    /** Returns what is charged for requests. */
    public long requestBytes() {
        return requestBytes.get();
    }

    /** Returns the current share of the requests. */
    public long maxRequestBytes() {
        return Math.min(
                heapBytes / 4,
                reservedBytes() + Math.max(0, bytesLeftForViews() - cacheBytes.getAsLong() - streamBytes()));
    }

    /** Returns the reason for rejecting a request or a result. */
    public String describeShortage() {
        return "unfinished requests, and results that wait for their callbacks, take " + requestBytes() + " of the "
                + maxRequestBytes() + " bytes of heap that are available to them. Keep fewer calls in flight, make"
                + " their callbacks faster, or raise -Xmx";
    }

    // ---- streams

    /** Returns true if the streams may hold this many more bytes. */
    public boolean admitsStreamBytes(long bytes) {
        return streamBytes() + bytes <= Math.min(heapBytes / 8, bytesLeftByRequests() - cacheBytes.getAsLong());
    }

    /** Counts a change of what a stream holds, whatever the limit. */
    public void addStreamBytes(long deltaBytes) {
        streamBytes.addAndGet(deltaBytes);
    }

    /** Returns what is charged for streams. */
    public long streamBytes() {
        return streamBytes.get();
    }

    // ---- views and near caches

    /** Returns by how much the views may grow. Negative if views with bounds of their own have taken more. */
    public long bytesLeftForViews() {
        return heapBytes / 4 * 3 - reservedBytes() - Math.min(heapBytes / 2, storeBytes.getAsLong()) - viewBytes.get();
    }

    /** Counts a change of a view's size, whatever the limit, and makes the near caches give way. */
    public void addViewBytes(long deltaBytes) {
        viewBytes.addAndGet(deltaBytes);
        if (deltaBytes > 0) {
            trimCaches.run();
        }
    }

    /** Returns the current share of the near caches. */
    public long maxCacheBytes() {
        return Math.max(0, Math.min(heapBytes / 4, bytesLeftByRequests() - streamBytes()));
    }

    private long bytesLeftByRequests() {
        return bytesLeftForViews() - Math.max(0, requestBytes() - reservedBytes());
    }

    /**
     * Registers the near caches.
     *
     * @param bytes returns their size
     * @param trim shrinks them to {@link #maxCacheBytes}
     */
    public void setCaches(LongSupplier bytes, Runnable trim) {
        cacheBytes = bytes;
        trimCaches = trim;
    }
}
