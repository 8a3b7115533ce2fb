package io.whorl.internal.lock;

import io.whorl.core.feature.register.LockMarker;
import java.nio.ByteBuffer;
import java.util.UUID;

/** Recognizes a {@link LockOwnership} or a {@link JobLease} among the values of registers, for backups and tools. */
public final class LockValues {

    private static final int RANDOM_UUID_VERSION = 4;
    private static final int RANDOM_UUID_VARIANT = 2;
    private static final long MILLISECOND = 1_000_000;

    private LockValues() {}

    /** Returns true if the value is certainly a lock. */
    public static boolean isMarked(byte[] value) {
        return value.length == LockMarker.LOCK_BYTES ? LockMarker.isIn(value) : JobLease.isIn(value);
    }

    /** Returns true if the value is a lock, or looks like the lock of an older release. */
    public static boolean isLock(byte[] value) {
        if (value.length != 3 * Long.BYTES && value.length != 4 * Long.BYTES) {
            return isMarked(value);
        }
        ByteBuffer bytes = ByteBuffer.wrap(value);
        long leaseNanos = bytes.getLong();
        UUID owner = new UUID(bytes.getLong(), bytes.getLong());
        // Whole milliseconds tell a lease from a timestamp, which an application may store beside a UUID.
        return leaseNanos >= LockOwnership.MIN_LEASE.toNanos()
                && leaseNanos <= LockOwnership.MAX_LEASE.toNanos()
                && leaseNanos % MILLISECOND == 0
                && owner.version() == RANDOM_UUID_VERSION
                && owner.variant() == RANDOM_UUID_VARIANT;
    }
}
