package io.whorl.backup.bucket;

import io.whorl.internal.QuotedKey;
import java.time.InstantSource;
import java.util.List;

/**
 * A key with all its values, as stored in a backup.
 *
 * @param key the encoded key
 * @param expiry when the last value expires, in milliseconds since the epoch; 0 for never; or, in an import,
 *     {@link #BUCKET_DEFAULT_EXPIRY} to apply the bucket's default
 * @param values the encoded values, newest first
 */
public record BackupEntry(byte[] key, long expiry, List<byte[]> values) {
    public static final long BUCKET_DEFAULT_EXPIRY = -1;

    /**
     * The expiry of a counter that has none: the end of the year 9999. A counter with 0 gets its bucket's expiry,
     * because the oldest backups have 0 for every counter.
     */
    public static final long PERMANENT_COUNTER = 253_402_300_799_000L;

    /**
     * The maximum total size of a key's siblings that a put accepts. A key can exceed it if it was written on both
     * sides of a network partition.
     */
    public static final int MAX_TOTAL_VALUE_BYTES = 16 << 20;

    /** Returns true if the entry has expired by the target cluster's time. */
    public boolean hasExpired(InstantSource clock) {
        return expiry > 0 && expiry <= clock.millis();
    }

    /** Returns this entry with another expiry. */
    public BackupEntry withExpiry(long other) {
        return new BackupEntry(key, other, values);
    }

    /** Formats the key for a message: as text if it is printable UTF-8, and in hexadecimal otherwise. */
    public String keyForMessage() {
        return QuotedKey.of(key);
    }

    /** Returns the newest values whose total size is within {@link #MAX_TOTAL_VALUE_BYTES}. */
    public List<byte[]> valuesWithinLimit() {
        long bytes = 0;
        int count = 0;
        for (byte[] value : values) {
            bytes += value.length;
            count += bytes <= MAX_TOTAL_VALUE_BYTES ? 1 : 0;
        }
        return values.subList(0, count);
    }
}
