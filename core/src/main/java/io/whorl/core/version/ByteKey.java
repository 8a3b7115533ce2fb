package io.whorl.core.version;

import java.util.Arrays;

/**
 * A key's bytes as a value, compared as unsigned bytes like the storage engine does. The array must not be modified.
 */
public record ByteKey(byte[] bytes) implements Comparable<ByteKey> {

    /** Returns the first key after all keys with the prefix, or null if there is none. */
    public static byte[] endOfPrefix(byte[] prefix) {
        for (int i = prefix.length - 1; i >= 0; i--) {
            if (prefix[i] != (byte) 0xff) {
                byte[] end = Arrays.copyOf(prefix, i + 1);
                end[i]++;
                return end;
            }
        }
        return null;
    }

    /** Returns the immediate successor of a key. */
    public static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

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
