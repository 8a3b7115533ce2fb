package io.whorl.storage.damage;

import java.util.Arrays;
import org.rocksdb.LiveFileMetaData;

/** The keys from {@code first} to {@code last}, both inclusive. */
record KeySpan(byte[] first, byte[] last) {
    static KeySpan of(LiveFileMetaData table) {
        return new KeySpan(table.smallestKey(), table.largestKey());
    }

    boolean isEmpty() {
        return endsBefore(first);
    }

    boolean endsBefore(byte[] key) {
        return Arrays.compareUnsigned(last, key) < 0;
    }

    KeySpan intersect(KeySpan other) {
        return new KeySpan(
                Arrays.compareUnsigned(first, other.first) > 0 ? first : other.first,
                endsBefore(other.last) ? last : other.last);
    }
}
