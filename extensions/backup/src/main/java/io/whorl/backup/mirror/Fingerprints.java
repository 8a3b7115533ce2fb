package io.whorl.backup.mirror;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The hashes by which the {@link WriteLedger} names buckets, keys and values. They are stored, so they must not change. */
final class Fingerprints {
    private Fingerprints() {}

    /** Returns the first 64 bits of {@link #sha256}. */
    static long of(byte[] bytes) {
        return ByteBuffer.wrap(sha256(bytes)).getLong();
    }

    static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
