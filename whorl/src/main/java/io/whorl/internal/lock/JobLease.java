package io.whorl.internal.lock;

import io.whorl.api.BucketMismatchException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of a {@link JobLock}'s register. It is stored as text, so that an operator can read it:
 * {@code locked until 2026-01-01T02:10:00Z by 0b0e…}.
 *
 * @param end when the lock becomes free, by the cluster's time
 * @param owner identifies one acquisition
 */
record JobLease(Instant end, String owner) {
    private static final Pattern TEXT = Pattern.compile("locked until (\\S+) by (\\S+)");

    private static final Pattern EXACT_TEXT =
            Pattern.compile("locked until \\S+Z by \\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    static final int MAX_BYTES = 100;

    /** Returns true if the value of a register is certainly such a lease. */
    static boolean isIn(byte[] value) {
        return value.length <= MAX_BYTES
                && EXACT_TEXT
                        .matcher(new String(value, StandardCharsets.ISO_8859_1))
                        .matches();
    }

    /** @throws BucketMismatchException if the register holds something else */
    static JobLease parse(String text, String bucket, String key) {
        Matcher fields = TEXT.matcher(text);
        if (!fields.matches()) {
            throw notALock(bucket, key);
        }
        try {
            return new JobLease(Instant.parse(fields.group(1)), fields.group(2));
        } catch (DateTimeParseException e) {
            throw notALock(bucket, key);
        }
    }

    private static BucketMismatchException notALock(String bucket, String key) {
        return new BucketMismatchException("key '" + key + "' of bucket '" + bucket
                + "' does not hold a lock of ShedLock, and was left unchanged; give ShedLock a bucket of its own");
    }

    boolean isHeldAt(Instant now) {
        return end.isAfter(now);
    }

    String text() {
        return "locked until " + end + " by " + owner;
    }
}
