package io.whorl.core.version;

import java.util.Arrays;

/**
 * A key's bytes as a value, compared as unsigned bytes like the storage engine does. The array must not be modified.
 */
public record ByteKey(byte[] bytes) implements Comparable<ByteKey> {

    @Override
    public int compareTo(ByteKey other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ByteKey that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns only the length, because keys must not appear in logs. */
    @Override
    public String toString() {
        return "key of " + bytes.length + " bytes";
    }
}
