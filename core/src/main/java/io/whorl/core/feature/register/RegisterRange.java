package io.whorl.core.feature.register;

import java.util.Arrays;
import java.util.Objects;

/**
 * The registers of one partition that a {@link RegisterScan} reads.
 *
 * @param prefix the bytes with which every key starts; empty for all keys
 * @param after the key after which the range starts; empty to start with the first key
 * @param maxKeys the maximum number of registers to return
 * @param values whether the values are returned, and not only the keys and versions
 */
public record RegisterRange(byte[] prefix, byte[] after, int maxKeys, boolean values) {
    /** Rejects null arrays. */
    public RegisterRange {
        Objects.requireNonNull(prefix, "prefix");
        Objects.requireNonNull(after, "after");
    }

    /** Returns true if the prefix is itself the first key that the range can contain. */
    boolean startsAtPrefix() {
        return Arrays.compareUnsigned(after, prefix) < 0;
    }

    /** Returns true if the key starts with the prefix. */
    boolean matches(byte[] key) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }
}
