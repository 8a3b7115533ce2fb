package io.whorl.core.feature.transaction;

/**
 * What the body of a transaction has done with one register.
 *
 * @param bucket the number of the register's bucket
 * @param fingerprint the fingerprint of that bucket
 * @param read the state in which the body has read the register; null if it has only written it
 * @param written true if the body has put or removed the value
 * @param value the value that the body has put; otherwise null
 * @param timeToLiveMillis the time to live of that value; 0 if it never expires, or {@code
 *     RegisterAttributes.KEEP_EXPIRY}
 */
public record TransactionEntry(
        long bucket,
        long fingerprint,
        byte[] key,
        ObservedVersion read,
        boolean written,
        byte[] value,
        long timeToLiveMillis) {

    /** Returns the register that this entry concerns. */
    public RegisterAddress address() {
        return RegisterAddress.of(bucket, key);
    }

    /** Returns the size of the key and the new value. */
    public long bytes() {
        return key.length + (value == null ? 0L : value.length);
    }
}
