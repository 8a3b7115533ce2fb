package io.whorl.internal.bucket;

import io.whorl.api.OverloadedException;
import io.whorl.core.meter.MemoryAccount;
import io.whorl.core.version.ByteKey;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.Encoding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The encoded keys of one bulk call. Keys that encode to the same bytes share one request. */
public final class KeyList<K> {
    /** The approximate heap that a call needs for each key, apart from the key's bytes. */
    private static final int KEY_OVERHEAD_BYTES = 160;

    private final Encoding<K, ?> encoding;
    private final Platform platform;
    private final long heapBytes;
    private final List<K> keys = new ArrayList<>();
    private final List<Integer> indexes = new ArrayList<>();
    private final List<byte[]> bytes = new ArrayList<>();
    private final Map<ByteKey, Integer> indexByKey = new HashMap<>();
    private long heldBytes;

    /** The call may hold this much without a look at the heap. */
    private long uncheckedBytes;

    public KeyList(Encoding<K, ?> encoding, Platform platform) {
        this.platform = platform;
        this.heapBytes = platform.maxHeapBytes();
        this.uncheckedBytes = heapBytes / 4;
        this.encoding = encoding;
    }

    /** Adds a key, and returns the index of its request. */
    public int add(K key) {
        byte[] encoded = encoding.key(key);
        hold(KEY_OVERHEAD_BYTES + encoded.length);
        int index = indexByKey.computeIfAbsent(new ByteKey(encoded), unknown -> bytes.size());
        if (index == bytes.size()) {
            bytes.add(encoded);
        }
        keys.add(key);
        indexes.add(index);
        return index;
    }

    /**
     * Counts memory that the call keeps until it ends. The fractions are those of {@link MemoryAccount}: the most for requests, and
     * the most for all uses.
     *
     * @throws OverloadedException if the call could exhaust the heap, which would stop the node
     */
    public void hold(long addedBytes) {
        if (heldBytes > uncheckedBytes && isHeapFull()) {
            throw new OverloadedException(
                    Duration.ofNanos(MemoryAccount.RETRY_NANOS),
                    "the call needs more than a quarter of the heap of " + heapBytes + " bytes for its first "
                            + keys.size()
                            + " keys; nothing was done. Pass smaller maps or collections, or raise -Xmx. For large values, the"
                            + " blocking putAll needs less heap than the asynchronous one");
        }
        heldBytes += addedBytes;
    }

    /** Garbage must not fail a call. As the JDK does for direct memory, this method has it collected before it gives up. */
    private boolean isHeapFull() {
        long limit = heapBytes / 4 * 3;
        if (platform.usedHeapBytes() <= limit) {
            return false;
        }
        long free = limit - platform.liveHeapBytes();
        uncheckedBytes = heldBytes + Math.max(free / 2, heapBytes / 32);
        return free < 0;
    }

    /** Returns the start of an encoded composite key: the length field and the partition part. */
    public static byte[] partitionPart(byte[] key) {
        return Arrays.copyOf(key, 2 + ((key[0] & 0xff) << 8 | (key[1] & 0xff)));
    }

    /** Returns true if all keys have the same partition part. The keys must be composite. */
    public boolean sharePartitionPart() {
        byte[] part = bytes.isEmpty() ? null : partitionPart(bytes.get(0));
        for (byte[] key : bytes) {
            if (key.length < part.length || !Arrays.equals(part, 0, part.length, key, 0, part.length)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the distinct encoded keys in ascending order. */
    public List<byte[]> sorted() {
        return bytes.stream().sorted(Arrays::compareUnsigned).toList();
    }

    /** Returns the request index of a key that was added. */
    public int indexOf(byte[] key) {
        return indexByKey.get(new ByteKey(key));
    }

    /** Returns the number of requests, which is the number of distinct keys. */
    public int requestCount() {
        return bytes.size();
    }

    /** Returns the encoded key of a request. */
    public byte[] bytes(int index) {
        return bytes.get(index);
    }

    /** Passes each added key and its request index to the consumer, in the order of addition. */
    public void forEach(BiConsumer<K, Integer> consumer) {
        for (int i = 0; i < keys.size(); i++) {
            consumer.accept(keys.get(i), indexes.get(i));
        }
    }
}
