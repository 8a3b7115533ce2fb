package io.whorl.internal.handle;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Objects;
import java.util.zip.CRC32C;

/** Encodes the position of a scan as text: Base64 of the format, bucket, partition, key and checksum. */
public final class ScanToken {
    private static final byte ASCENDING_FORMAT = 1;
    /** A format of its own, so that a version without descending scans rejects the token. */
    private static final byte DESCENDING_FORMAT = 2;

    private static final int HEADER_BYTES = 1 + Long.BYTES + Integer.BYTES;

    private ScanToken() {}

    static String of(long bucket, PageFetcher.ScanPosition position) {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + position.from().length + Integer.BYTES)
                .put(position.descending() ? DESCENDING_FORMAT : ASCENDING_FORMAT)
                .putLong(bucket)
                .putInt(position.partition())
                .put(position.from());
        bytes.putInt(checksum(bytes.array()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    /**
     * Decodes the position in a token.
     *
     * @throws IllegalArgumentException if the text is not a scan token of this bucket
     */
    static PageFetcher.ScanPosition parse(String token, long bucket, String name) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(Objects.requireNonNull(token, "token"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(invalidToken("it is damaged"), e);
        }
        if (bytes.length < HEADER_BYTES + Integer.BYTES
                || ByteBuffer.wrap(bytes).getInt(bytes.length - Integer.BYTES) != checksum(bytes)) {
            throw new IllegalArgumentException(invalidToken("it is damaged"));
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        byte format = in.get();
        if (format != ASCENDING_FORMAT && format != DESCENDING_FORMAT) {
            throw new IllegalArgumentException(invalidToken("it was created by another version"));
        }
        if (in.getLong() != bucket) {
            throw new IllegalArgumentException(
                    invalidToken("it belongs to another bucket than '" + name + "', or to one that was dropped"));
        }
        int partition = in.getInt();
        byte[] from = new byte[bytes.length - HEADER_BYTES - Integer.BYTES];
        in.get(from);
        return new PageFetcher.ScanPosition(partition, from, format == DESCENDING_FORMAT);
    }

    /**
     * The position of a scan of registers.
     *
     * @param lastKey the last key of the partition that the scan has covered; empty at the start of the partition
     */
    public record RegisterScanPosition(int partition, byte[] lastKey) {}

    /** Encodes the position of a scan of registers. No other kind of scan accepts it, because the bucket differs. */
    public static String ofRegisters(long bucket, RegisterScanPosition position) {
        return of(bucket, new PageFetcher.ScanPosition(position.partition(), position.lastKey()));
    }

    /** Like {@link #parse}, for a scan of registers. */
    public static RegisterScanPosition parseRegisters(String token, long bucket, String name) {
        PageFetcher.ScanPosition position = parse(token, bucket, name);
        return new RegisterScanPosition(position.partition(), position.from());
    }

    private static String invalidToken(String problem) {
        return "not a token of this scan: " + problem + "; pass the text of Page.next() whole and unchanged";
    }

    private static int checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, bytes.length - Integer.BYTES);
        return (int) checksum.getValue();
    }
}
