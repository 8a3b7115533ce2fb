package io.whorl.backup.bucket;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Recognizes the value of a lock among the values of registers. It starts with the lease in nanoseconds and a random
 * UUID, and ends with a marker; see {@code LockOwnership} in the module whorl. Older releases write no marker. The lock
 * of a job is a text; see {@code JobLease} in the module whorl-shedlock.
 */
public final class LockValues {
    private static final long MARKER = 0xff77686c6f636bfeL;
    private static final int MARKED_BYTES = 5 * Long.BYTES;
    private static final int RANDOM_UUID_VERSION = 4;
    private static final int RANDOM_UUID_VARIANT = 2;
    private static final long MILLISECOND = 1_000_000;

    private static final Pattern JOB_LEASE =
            Pattern.compile("locked until \\S+Z by \\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final int MAX_JOB_LEASE_BYTES = 100;

    private LockValues() {}

    /** Returns true if the value is certainly a lock. */
    public static boolean isMarked(byte[] value) {
        if (value.length == MARKED_BYTES) {
            return ByteBuffer.wrap(value).getLong(MARKED_BYTES - Long.BYTES) == MARKER;
        }
        return value.length <= MAX_JOB_LEASE_BYTES
                && JOB_LEASE
                        .matcher(new String(value, StandardCharsets.ISO_8859_1))
                        .matches();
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
        return leaseNanos >= Duration.ofMillis(100).toNanos()
                && leaseNanos <= Duration.ofDays(1).toNanos()
                && leaseNanos % MILLISECOND == 0
                && owner.version() == RANDOM_UUID_VERSION
                && owner.variant() == RANDOM_UUID_VARIANT;
    }
}
