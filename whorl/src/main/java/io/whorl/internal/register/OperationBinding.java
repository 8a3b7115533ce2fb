package io.whorl.internal.register;

import io.whorl.api.Operation;
import io.whorl.core.ring.KeyHash;

/**
 * Binds idempotency tokens to one register. A token's version means nothing for another register, so a change with such
 * a token could be applied twice.
 *
 * @param cluster the id of the cluster
 * @param bucket the number of the bucket
 * @param keyHash the hash of the key
 */
record OperationBinding(long cluster, long bucket, long keyHash) {
    private static final int HEX = 16;

    static OperationBinding of(long cluster, long bucket, byte[] key) {
        return new OperationBinding(cluster, bucket, KeyHash.of(key));
    }

    /** Returns a token for this register. */
    Operation token(long id, long after) {
        return new Operation(
                id,
                after,
                Long.toHexString(cluster) + "." + Long.toHexString(bucket) + "." + Long.toHexString(keyHash));
    }

    /**
     * Accepts a token that names this register, or none.
     *
     * @throws IllegalArgumentException if the token was made for another cluster, bucket or key
     */
    void check(Operation token) {
        if (token.register().isEmpty()) {
            return;
        }
        String[] parts = token.register().split("\\.");
        if (Long.parseUnsignedLong(parts[0], HEX) != cluster) {
            throw mismatch("another cluster, or for this one before it was rebuilt");
        }
        if (Long.parseUnsignedLong(parts[1], HEX) != bucket) {
            throw mismatch("another bucket, or for a bucket of this name that was dropped");
        }
        if (Long.parseUnsignedLong(parts[2], HEX) != keyHash) {
            throw mismatch("another key");
        }
    }

    private static IllegalArgumentException mismatch(String scope) {
        return new IllegalArgumentException("the operation token was made for " + scope
                + "; nothing was done. Read the register to decide whether the change is still needed, and make a new"
                + " token for it with operation(key)");
    }
}
