package io.whorl.benchmarks.ycsb;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * What a client has measured in one turn.
 *
 * @param operations the number of operations; a read-modify-write counts as one
 * @param failures the number of requests that failed or did not find their record
 * @param seconds the duration of the turn
 * @param readMicros the latencies of reads and scans
 * @param writeMicros the latencies of updates and inserts
 */
public record YcsbTurn(long operations, long failures, double seconds, Histogram readMicros, Histogram writeMicros) {

    /** Returns the operations per second. */
    public double throughput() {
        return operations / seconds;
    }

    /** Returns the turn as one line. */
    public String toLine() {
        return operations + " " + failures + " " + seconds + " " + encode(readMicros) + " " + encode(writeMicros);
    }

    /** Parses the result of {@link #toLine}. */
    public static YcsbTurn parse(String line) {
        String[] parts = line.split(" ");
        return new YcsbTurn(
                Long.parseLong(parts[0]),
                Long.parseLong(parts[1]),
                Double.parseDouble(parts[2]),
                decode(parts[3]),
                decode(parts[4]));
    }

    private static String encode(Histogram histogram) {
        ByteBuffer buffer = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
        int length = histogram.encodeIntoCompressedByteBuffer(buffer);
        return Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length));
    }

    private static Histogram decode(String text) {
        try {
            return Histogram.decodeFromCompressedByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(text)), 0);
        } catch (DataFormatException e) {
            throw new IllegalArgumentException("expected an encoded histogram, but got " + text, e);
        }
    }
}
