package io.whorl.storage.damage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.rocksdb.AbstractRocksIterator;
import org.rocksdb.RocksDBException;

/**
 * Scans a database or a table file, and continues after each damaged block.
 *
 * <p>RocksDB does not report where such a block ends. But every seek into it fails with the same message, so a binary search
 * finds its last key, one byte at a time. A wrong result only widens or divides a gap, and never hides one.
 *
 * @param <I> the type of the iterators
 * @param iterators opens an iterator
 * @param keyOf returns an iterator's current key
 */
record SkippingScan<I extends AbstractRocksIterator<?>>(Supplier<I> iterators, Function<I, byte[]> keyOf) {
    /** Ends the search if the messages vary, as with unreliable memory. The last gap then has all remaining keys. */
    private static final int MAX_GAPS = 10_000;

    /** A gap that ends just before a key, such as the start of a deleted range, has no last key. The search finds 0xff forever. */
    private static final int MAX_TRAILING_ONES = 16;

    /** Receives the readable keys in ascending order, each with the iterator that is at its entry. */
    interface ReadableKeyVisitor<I> {
        void visit(byte[] key, I iterator) throws RocksDBException;
    }

    /** Visits the readable entries of a span, and returns the gaps that contain all others. */
    List<KeySpan> scan(KeySpan span, ReadableKeyVisitor<? super I> visitor) throws RocksDBException {
        List<KeySpan> gaps = new ArrayList<>();
        byte[] next = span.first();
        while (!span.endsBefore(next)) {
            try (I iterator = iterators.get()) {
                for (iterator.seek(next); iterator.isValid(); iterator.next()) {
                    byte[] key = keyOf.apply(iterator);
                    if (span.endsBefore(key)) {
                        return gaps;
                    }
                    visitor.visit(key, iterator);
                    next = append(key, 0);
                }
                if (damageOf(iterator).isEmpty() || span.endsBefore(next)) {
                    return gaps;
                }
            }
            byte[] last = gaps.size() < MAX_GAPS ? endOfGap(new KeySpan(next, span.last())) : span.last();
            gaps.add(new KeySpan(next, last));
            next = append(last, 0);
        }
        return gaps;
    }

    /** Returns the largest key of a span at which a seek fails as it does at the first. */
    private byte[] endOfGap(KeySpan rest) throws RocksDBException {
        Optional<String> damage = seek(rest.first());
        if (damage.isEmpty()) {
            return rest.first();
        }
        byte[] end = {};
        int ones = 0;
        while (!isAfterGap(append(end, 0), rest, damage)) {
            int nextByte = 0;
            for (int bit = 0x80; bit > 0; bit >>= 1) {
                if (!isAfterGap(append(end, nextByte | bit), rest, damage)) {
                    nextByte |= bit;
                }
            }
            end = append(end, nextByte);
            ones = nextByte == 0xff ? ones + 1 : 0;
            if (ones == MAX_TRAILING_ONES) {
                return roundUp(Arrays.copyOf(end, end.length - ones), rest);
            }
        }
        return end;
    }

    private static byte[] roundUp(byte[] prefix, KeySpan rest) {
        if (prefix.length == 0) {
            return rest.last();
        }
        prefix[prefix.length - 1]++;
        return rest.endsBefore(prefix) ? rest.last() : prefix;
    }

    private boolean isAfterGap(byte[] key, KeySpan rest, Optional<String> damage) throws RocksDBException {
        return rest.endsBefore(key)
                || (Arrays.compareUnsigned(key, rest.first()) > 0 && !seek(key).equals(damage));
    }

    private Optional<String> seek(byte[] key) throws RocksDBException {
        try (I iterator = iterators.get()) {
            iterator.seek(key);
            return damageOf(iterator);
        }
    }

    private Optional<String> damageOf(I iterator) throws RocksDBException {
        try {
            iterator.status();
            return Optional.empty();
        } catch (RocksDBException e) {
            TableFile.requireCorruption(e);
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static byte[] append(byte[] key, int lastByte) {
        byte[] longer = Arrays.copyOf(key, key.length + 1);
        longer[key.length] = (byte) lastByte;
        return longer;
    }
}
