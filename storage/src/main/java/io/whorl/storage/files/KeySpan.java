package io.whorl.storage.files;

import java.util.Arrays;
import org.rocksdb.LiveFileMetaData;

/** The keys from {@code first} to {@code last}, both inclusive. */
public record KeySpan(byte[] first, byte[] last) {
    public static KeySpan of(LiveFileMetaData table) {
        return new KeySpan(table.smallestKey(), table.largestKey());
    }

    public boolean isEmpty() {
        return endsBefore(first);
    }

    public boolean endsBefore(byte[] key) {
        return Arrays.compareUnsigned(last, key) < 0;
    }

    public KeySpan intersect(KeySpan other) {
        return new KeySpan(
                Arrays.compareUnsigned(first, other.first) > 0 ? first : other.first,
                endsBefore(other.last) ? last : other.last);
    }
}
