package io.whorl.core.version;

import io.whorl.core.version.MalformedBytesException.MalformationType;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Wraps a payload with a format version and a checksum, which is called sealing: {@code u8 format | payload | i32
 * CRC32C of both}. A 32-bit CRC detects every error of up to three bits in payloads below 200 MB. It does not protect
 * against deliberate tampering.
 */
public final class ChecksumEnvelope {
    /** The number of bytes that sealing adds. */
    public static final int OVERHEAD = 5;

    private static final int CRC_BYTES = 4;
    private static final int MAX_DIFFERING_BITS = 64;
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private ChecksumEnvelope() {}

    /**
     * Returns a payload with its format version and checksum.
     *
     * @param format the version of the payload's format, 1 … 127
     * @param payload the bytes, which are copied
     * @throws IllegalArgumentException if the format is below 1
     */
    public static byte[] seal(byte format, byte[] payload) {
        byte[] sealed = new byte[Math.addExact(payload.length, OVERHEAD)];
        sealed[0] = requireValid(format);
        System.arraycopy(payload, 0, sealed, 1, payload.length);
        int end = sealed.length - CRC_BYTES;
        INTS.set(sealed, end, crc(sealed, end));
        return sealed;
    }

    /**
     * Returns a writer for sealing a payload without copying it. The caller writes the payload and then calls
     * {@link #finish}.
     *
     * @param format the version of the payload's format, 1 … 127
     * @param size the size of the payload; if it is not exact, the bytes are copied
     * @throws IllegalArgumentException if the format is below 1
     * @throws ArithmeticException if the sealed size overflows an int
     */
    public static ByteWriter begin(byte format, int size) {
        return new ByteWriter(Math.addExact(size, OVERHEAD)).u8(requireValid(format));
    }

    private static byte requireValid(byte format) {
        if (format < 1) {
            throw new IllegalArgumentException("format must be between 1 and 127, but was " + format);
        }
        return format;
    }

    /**
     * Appends the checksum to a writer from {@link #begin}, and returns the sealed bytes. The caller must not use the
     * writer afterwards.
     */
    public static byte[] finish(ByteWriter writer) {
        return writer.i32(writer.crc32c()).finish();
    }

    /**
     * Verifies sealed bytes and returns a copy of the payload.
     *
     * @param format the format version that the caller can read
     * @param sealed the bytes
     * @throws MalformedBytesException of kind {@code TOO_SHORT} if there are fewer than five bytes, {@code CHECKSUM} if
     *     the bytes are corrupt, or {@code UNKNOWN_FORMAT} if they are intact but have another format, most likely that
     *     of a newer version
     */
    public static byte[] open(byte format, byte[] sealed) {
        check(format, sealed, 0, sealed.length);
        return Arrays.copyOfRange(sealed, 1, sealed.length - CRC_BYTES);
    }

    /**
     * Verifies sealed bytes and returns a reader of the payload, without copying it.
     *
     * @param format the format version that the caller can read
     * @param sealed the bytes
     * @throws MalformedBytesException under the same conditions as {@link #open}
     */
    public static ByteReader reader(byte format, byte[] sealed) {
        return openWith(new ByteReader(sealed), format, sealed, 0, sealed.length);
    }

    /** Like {@link #reader}, for an envelope in a range of an array. Resets the given reader, and returns it. */
    public static ByteReader openWith(ByteReader in, byte format, byte[] bytes, int start, int end) {
        check(format, bytes, start, end);
        return in.reset(bytes, start + 1, end - CRC_BYTES);
    }

    /**
     * Tries to reconstruct sealed bytes from two copies that are corrupt in different places, by combining a prefix of
     * one with a suffix of the other. Each candidate passes the checksum by chance with a probability of 2^-32, so the
     * method gives up if the copies differ in more than 64 bits.
     *
     * @return a new array, or empty if no combination has a valid checksum
     */
    public static Optional<byte[]> spliced(byte[] first, byte[] second) {
        BitSet differences = BitSet.valueOf(first);
        differences.xor(BitSet.valueOf(second));
        if (first.length != second.length
                || first.length < OVERHEAD
                || differences.cardinality() > MAX_DIFFERING_BITS) {
            return Optional.empty();
        }
        byte[] candidate = first.clone();
        int end = candidate.length - CRC_BYTES;
        // Flip the differing bits in order, which turns the first copy into the second. Then flip them back in the same
        // order.
        for (int pass = 0; pass < 2; pass++) {
            for (int bit : differences.stream().toArray()) {
                candidate[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
                if ((int) INTS.get(candidate, end) == crc(candidate, end)) {
                    return Optional.of(candidate);
                }
            }
        }
        return Optional.empty();
    }

    private static void check(byte format, byte[] bytes, int start, int end) {
        int length = end - start;
        if (length < OVERHEAD) {
            throw new MalformedBytesException(
                    MalformationType.TOO_SHORT, "the end of sealed bytes", length, "at least " + OVERHEAD + " bytes");
        }
        int covered = length - CRC_BYTES;
        int stored = (int) INTS.get(bytes, start + covered);
        int computed = crc(bytes, start, covered);
        // Verify the checksum first, so that a flipped bit in the format byte is reported as corruption and not as a
        // newer version.
        if (stored != computed) {
            throw new MalformedBytesException(
                    MalformationType.CHECKSUM,
                    "checksum " + Integer.toHexString(stored),
                    covered,
                    Integer.toHexString(computed) + " for these bytes; they were damaged");
        }
        if (bytes[start] != format) {
            String prefix = bytes[start] > format ? "written by a newer version; " : "";
            throw new MalformedBytesException(
                    MalformationType.UNKNOWN_FORMAT, prefix + "format " + bytes[start], 0, "format " + format);
        }
    }

    /** Returns the checksum of sealed bytes that consist of two parts, of which the first starts with the format. */
    public static int checksum(byte[] head, byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(head, 0, head.length);
        crc.update(body, 0, body.length);
        return (int) crc.getValue();
    }

    /** Returns the CRC32C of the first {@code length} bytes of an array. */
    static int crc(byte[] bytes, int length) {
        return crc(bytes, 0, length);
    }

    private static int crc(byte[] bytes, int start, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, start, length);
        return (int) crc.getValue();
    }
}
