package io.whorl.core.version;

import io.whorl.core.version.MalformedBytesException.MalformationType;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Reads what {@link ByteWriter} wrote. Every length is checked against the remaining bytes before anything is
 * allocated, so hostile input cannot cost more memory than its own size. The input array is not copied, and the arrays
 * that are returned are new. Not thread-safe.
 */
public final class ByteReader {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final byte[] NO_BYTES = {};

    /** Null unless the reader is {@linkplain #reusable reusable}. */
    private ActorInterner actors;

    private byte[] buffer;
    private int start;
    private int end;
    private int position;

    /** Creates a reader of the whole array. */
    public ByteReader(byte[] buffer) {
        this(buffer, 0, buffer.length);
    }

    /**
     * Creates a reader of a range of the array.
     *
     * @param buffer the bytes
     * @param start the index of the first byte
     * @param end the index after the last byte
     * @throws IndexOutOfBoundsException if the range is out of bounds
     */
    public ByteReader(byte[] buffer, int start, int end) {
        reset(buffer, start, end);
    }

    /**
     * Returns an empty reader for many records in succession; see {@link #reset}. The records that it decodes share the
     * instances of their actors.
     */
    public static ByteReader reusable() {
        ByteReader reader = new ByteReader(NO_BYTES);
        reader.actors = new ActorInterner();
        return reader;
    }

    /** Drops the reference to the input, which may be large. */
    public void clear() {
        buffer = NO_BYTES;
        start = end = position = 0;
    }

    /** Returns the actor with the given encoded fields. */
    Actor actor(long incarnation, long generationAndRole) {
        return actors == null
                ? Actor.of(incarnation, generationAndRole)
                : actors.intern(incarnation, generationAndRole);
    }

    /**
     * Starts to read another range, so that a decoder of many small parts needs only one reader.
     *
     * @throws IndexOutOfBoundsException if the range is out of bounds
     */
    public ByteReader reset(byte[] buffer, int start, int end) {
        Objects.checkFromToIndex(start, end, buffer.length);
        this.buffer = buffer;
        this.start = start;
        this.end = end;
        this.position = start;
        return this;
    }

    /** Returns the number of bytes read so far. */
    public int offset() {
        return position - start;
    }

    /** Returns the number of bytes that remain. */
    public int remaining() {
        return end - position;
    }

    /**
     * Reads one unsigned byte.
     *
     * @throws MalformedBytesException if no byte remains
     */
    public int u8() {
        if (position == end) {
            throw tooShort("a byte");
        }
        return buffer[position++] & 0xff;
    }

    /**
     * Reads a big-endian int.
     *
     * @throws MalformedBytesException if fewer than four bytes remain
     */
    public int i32() {
        require(4, "a number of 4 bytes");
        int value = 0;
        for (int i = 0; i < 4; i++) {
            value = value << 8 | (buffer[position++] & 0xff);
        }
        return value;
    }

    /**
     * Reads a big-endian long.
     *
     * @throws MalformedBytesException if fewer than eight bytes remain
     */
    public long i64() {
        require(8, "a number of 8 bytes");
        long value = (long) LONGS.get(buffer, position);
        position += 8;
        return value;
    }

    /**
     * Reads an unsigned varint. Values from 2^63 upward are returned as negative numbers.
     *
     * @throws MalformedBytesException if the varint is truncated, exceeds 64 bits, or is not in its shortest form
     */
    public long varint() {
        if (position < end && buffer[position] >= 0) {
            return buffer[position++]; // the most frequent length by far
        }
        return longVarint();
    }

    /**
     * Skips {@code length} bytes.
     *
     * @throws MalformedBytesException if fewer bytes remain
     */
    public void skip(int length) {
        require(length, "more bytes");
        position += length;
    }

    /** Reads a varint that does not end with its first byte. */
    private long longVarint() {
        long value = 0;
        for (int index = position, shift = 0; index < end; shift += 7) {
            int next = buffer[index++];
            value |= (long) (next & 0x7f) << shift;
            if (shift == 63 && (next & 0xff) > 1) {
                throw new MalformedBytesException(
                        MalformationType.NOT_CANONICAL, "a varint beyond 64 bits", offset(), "at most 2^64-1");
            } else if (next > 0) {
                position = index;
                return value;
            } else if (next == 0) {
                throw new MalformedBytesException(
                        MalformationType.NOT_CANONICAL,
                        "a varint with a redundant last byte",
                        offset(),
                        "the shortest form");
            }
        }
        position = end;
        throw tooShort("a byte");
    }

    /**
     * Reads a varint that must be between 0 and {@code max}.
     *
     * @param max the highest permitted value, not negative
     * @param description a description of the number, for the exception message
     * @throws MalformedBytesException if the varint is malformed or above the limit
     */
    public long varint(long max, String description) {
        long value = varint();
        if (value < 0 || value > max) {
            throw new MalformedBytesException(
                    MalformationType.NOT_CANONICAL,
                    description + " of " + Long.toUnsignedString(value),
                    offset() - ByteWriter.varintSize(value),
                    "at most " + max);
        }
        return value;
    }

    /**
     * Reads the number of items that follow. The result never exceeds what the remaining bytes can hold, so the caller
     * may safely allocate an array of that length.
     *
     * @param minItemBytes the minimum size of an item, at least 1
     * @param description a description of the items, for the exception message
     * @throws MalformedBytesException if the remaining bytes cannot hold that many items
     */
    public int count(int minItemBytes, String description) {
        long count = varint();
        if (count < 0 || count > (end - position) / minItemBytes) {
            throw new MalformedBytesException(
                    MalformationType.TOO_SHORT,
                    "a count of " + Long.toUnsignedString(count) + " " + description,
                    offset() - ByteWriter.varintSize(count),
                    "at most what the remaining " + remaining() + " bytes can hold, " + minItemBytes + " or more each");
        }
        return (int) count;
    }

    /** Reads a {@linkplain #count count}, and then that many items with the given function. */
    public <T> List<T> list(int minItemBytes, String description, Supplier<T> readItem) {
        List<T> items = new ArrayList<>();
        for (int left = count(minItemBytes, description); left > 0; left--) {
            items.add(readItem.get());
        }
        return items;
    }

    /**
     * Reads a varint length and then that many bytes into a new array.
     *
     * @throws MalformedBytesException if fewer bytes remain
     */
    public byte[] bytes() {
        return raw(count(1, "bytes"));
    }

    /**
     * Reads {@code length} bytes into a new array.
     *
     * @throws MalformedBytesException if fewer bytes remain
     * @throws IllegalArgumentException if the length is negative
     */
    public byte[] raw(int length) {
        if (length < 0) {
            throw new IllegalArgumentException("length must not be negative, but was " + length);
        }
        if (end - position < length) {
            throw tooShort(length + " bytes");
        }
        position += length;
        return Arrays.copyOfRange(buffer, position - length, position);
    }

    /**
     * Reads a string that {@link ByteWriter#text} wrote.
     *
     * @throws MalformedBytesException if the string is truncated or is not valid UTF-8
     */
    public String text() {
        int length = count(1, "bytes of text");
        if (isAscii(length)) {
            position += length;
            return new String(buffer, position - length, length, StandardCharsets.US_ASCII);
        }
        int startOffset = offset();
        try {
            position += length;
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(buffer, position - length, length))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new MalformedBytesException(
                    MalformationType.NOT_CANONICAL, "a string that is not UTF-8", startOffset, "UTF-8");
        }
    }

    private boolean isAscii(int length) {
        for (int i = position; i < position + length; i++) {
            if (buffer[i] < 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Checks that all bytes have been read.
     *
     * @throws MalformedBytesException if bytes remain
     */
    public void expectEnd() {
        if (position != end) {
            throw new MalformedBytesException(
                    MalformationType.NOT_CANONICAL, remaining() + " trailing bytes", offset(), "the end");
        }
    }

    private void require(int count, String description) {
        if (end - position < count) {
            throw tooShort(description);
        }
    }

    private MalformedBytesException tooShort(String expected) {
        return new MalformedBytesException(
                MalformationType.TOO_SHORT, "only " + remaining() + " bytes left", offset(), expected);
    }
}
