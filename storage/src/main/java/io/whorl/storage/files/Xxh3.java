package io.whorl.storage.files;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.HexFormat;

/**
 * The 64-bit hash XXH3 with its default secret and no seed, from which RocksDB derives the checksums of table files.
 * RocksDB's Java binding does not expose it.
 */
final class Xxh3 {
    /** Shorter inputs have algorithms of their own, which no block with an entry needs. */
    static final int MIN_BYTES = 9;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final byte[] SECRET = HexFormat.of()
            .parseHex("b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f"
                    + "cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c"
                    + "3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8"
                    + "a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364"
                    + "eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e"
                    + "2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e");

    private static final long PRIME32 = 0x9E3779B1L;
    private static final long PRIME64 = 0x9E3779B185EBCA87L;
    private static final long[] INITIAL_SUMS = {
        0xC2B2AE3DL,
        PRIME64,
        0xC2B2AE3D27D4EB4FL,
        0x165667B19E3779F9L,
        0x85EBCA77C2B2AE63L,
        0x85EBCA77L,
        0x27D4EB2F165667C5L,
        PRIME32
    };
    private static final int STRIPE_BYTES = 64;
    private static final int STRIPES_PER_ROUND = 16;

    private Xxh3() {}

    /** Hashes the first {@code length} bytes, which must be at least {@link #MIN_BYTES}. */
    static long hash(byte[] input, int length) {
        if (length <= 16) {
            long low = word(input, 0) ^ word(SECRET, 24) ^ word(SECRET, 32);
            long high = word(input, length - 8) ^ word(SECRET, 40) ^ word(SECRET, 48);
            return avalanche(length + Long.reverseBytes(low) + high + foldedProduct(low, high));
        }
        return avalanche(
                length <= 128
                        ? sumOfShort(input, length)
                        : length <= 240 ? sumOfMedium(input, length) : sumOfLong(input, length));
    }

    private static long sumOfShort(byte[] input, int length) {
        long sum = length * PRIME64;
        for (int i = 0; 32 * i < length; i++) {
            sum += mix(input, 16 * i, 32 * i) + mix(input, length - 16 * (i + 1), 32 * i + 16);
        }
        return sum;
    }

    private static long sumOfMedium(byte[] input, int length) {
        long sum = length * PRIME64;
        for (int i = 0; i < 8; i++) {
            sum += mix(input, 16 * i, 16 * i);
        }
        sum = avalanche(sum);
        for (int i = 8; i < length / 16; i++) {
            sum += mix(input, 16 * i, 16 * (i - 8) + 3);
        }
        return sum + mix(input, length - 16, 119);
    }

    private static long sumOfLong(byte[] input, int length) {
        long[] sums = INITIAL_SUMS.clone();
        for (int stripe = 0; stripe < (length - 1) / STRIPE_BYTES; stripe++) {
            accumulate(sums, input, stripe * STRIPE_BYTES, stripe % STRIPES_PER_ROUND * 8);
            if ((stripe + 1) % STRIPES_PER_ROUND == 0) {
                scramble(sums);
            }
        }
        accumulate(sums, input, length - STRIPE_BYTES, 121);
        long sum = length * PRIME64;
        for (int i = 0; i < sums.length; i += 2) {
            sum += foldedProduct(sums[i] ^ word(SECRET, 11 + 8 * i), sums[i + 1] ^ word(SECRET, 19 + 8 * i));
        }
        return sum;
    }

    private static void accumulate(long[] sums, byte[] input, int offset, int secretOffset) {
        for (int i = 0; i < sums.length; i++) {
            long value = word(input, offset + 8 * i);
            long keyed = value ^ word(SECRET, secretOffset + 8 * i);
            sums[i ^ 1] += value;
            sums[i] += (keyed & 0xFFFFFFFFL) * (keyed >>> 32);
        }
    }

    private static void scramble(long[] sums) {
        for (int i = 0; i < sums.length; i++) {
            sums[i] = (sums[i] ^ sums[i] >>> 47 ^ word(SECRET, 128 + 8 * i)) * PRIME32;
        }
    }

    private static long mix(byte[] input, int offset, int secretOffset) {
        return foldedProduct(
                word(input, offset) ^ word(SECRET, secretOffset),
                word(input, offset + 8) ^ word(SECRET, secretOffset + 8));
    }

    /** Returns the XOR of the two halves of the unsigned 128-bit product. */
    private static long foldedProduct(long a, long b) {
        return (a * b) ^ (Math.multiplyHigh(a, b) + (a >> 63 & b) + (b >> 63 & a));
    }

    private static long avalanche(long sum) {
        long mixed = (sum ^ sum >>> 37) * 0x165667919E3779F9L;
        return mixed ^ mixed >>> 32;
    }

    private static long word(byte[] bytes, int offset) {
        return (long) LONGS.get(bytes, offset);
    }
}
