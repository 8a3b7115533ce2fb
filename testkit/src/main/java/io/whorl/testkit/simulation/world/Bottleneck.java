package io.whorl.testkit.simulation.world;

/** One direction of a link of limited bandwidth. The messages of all its connections wait in one queue. */
public final class Bottleneck {
    private final long bytesPerSecond;
    private long bytes;
    private long freeAt;

    /** @throws IllegalArgumentException if the bandwidth is not positive */
    public Bottleneck(long bytesPerSecond) {
        if (bytesPerSecond <= 0) {
            throw new IllegalArgumentException("bytesPerSecond must be positive, but was " + bytesPerSecond);
        }
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Queues a message, and returns the nanoseconds until its last byte has passed. */
    public synchronized long enqueue(int messageBytes, long now) {
        long frameBytes = (long) messageBytes + TrafficStats.FRAME_BYTES;
        long delay = (bytes == 0 ? 0 : Math.max(0, freeAt - now)) + frameBytes * Kernel.SECOND / bytesPerSecond;
        bytes += frameBytes;
        freeAt = now + delay;
        return delay;
    }

    /** Returns the bytes of all messages so far. */
    public synchronized long bytes() {
        return bytes;
    }
}
