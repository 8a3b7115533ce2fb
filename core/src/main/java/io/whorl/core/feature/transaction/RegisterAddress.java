package io.whorl.core.feature.transaction;

import io.whorl.core.version.ByteKey;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;

/** Identifies a register in the cluster, by the number of its bucket and its key. Ordered by both. */
public record RegisterAddress(long bucket, ByteKey key) implements Comparable<RegisterAddress> {

    /** @param key the encoded key, which must not be modified */
    public static RegisterAddress of(long bucket, byte[] key) {
        return new RegisterAddress(bucket, new ByteKey(key));
    }

    static RegisterAddress read(ByteReader in) {
        return of(in.varint(Long.MAX_VALUE, "a bucket"), in.bytes());
    }

    void write(ByteWriter out) {
        out.varint(bucket).bytes(key.bytes());
    }

    @Override
    public int compareTo(RegisterAddress other) {
        return bucket == other.bucket ? key.compareTo(other.key) : Long.compare(bucket, other.bucket);
    }
}
