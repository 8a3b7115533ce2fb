package io.whorl.transport.codec;

import io.whorl.core.message.Envelope;
import io.whorl.core.version.MalformedBytesException;
import java.util.Objects;
import java.util.Optional;

/**
 * Encodes and decodes messages as {@code whorl.proto} defines them. Stateless and thread-safe.
 *
 * <p>Encoding does not copy the arrays inside a message. Decoding creates new arrays.
 *
 * <p>The kinds of message that puts and gets use, those of clients included, and the summaries of anti-entropy have a hand-written codec ({@link HotEncoder},
 * {@link HotDecoder}). All others use the generated code ({@link GeneratedCodec}). Both codecs produce identical bytes.
 * Whatever the hand-written decoder does not accept is passed to the generated one, and only the generated one rejects
 * input.
 */
public final class MessageCodec {
    /** The maximum number of entries in one message. */
    public static final int MAX_ENTRIES = 1 << 20;

    private MessageCodec() {}

    /**
     * Encodes an envelope.
     *
     * @param envelope the envelope, whose arrays are not modified
     * @return a new array
     * @throws IllegalArgumentException if the message has more than {@link #MAX_ENTRIES} entries
     */
    public static byte[] encode(Envelope envelope) {
        return OutgoingEnvelope.of(envelope).toBytes();
    }

    /**
     * Decodes an envelope.
     *
     * @param bytes a complete envelope; the array is not retained
     * @return the envelope, or empty if it comes from a newer version and must be dropped and counted. That is the case
     *     for an unknown kind of message, enum value or kind of change, and for a change, state, bucket, layout or
     *     record in an unknown format
     * @throws MalformedBytesException if no version writes such bytes: they are not Protocol Buffers, contain no
     *     message, lack a required field, or contain an invalid number, address, dot set, record or cluster state
     */
    public static Optional<Envelope> decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    /**
     * Decodes an envelope from a range of an array, like {@link #decode(byte[])}.
     *
     * @throws MalformedBytesException if no version writes such bytes
     * @throws IndexOutOfBoundsException if the range is outside the array
     */
    static Optional<Envelope> decode(byte[] bytes, int start, int end) {
        return Optional.ofNullable(decodeOrNull(new HotDecoder(), bytes, start, end));
    }

    /**
     * Decodes an envelope from a range of an array, with a decoder that the calling thread reuses. Returns null where
     * {@link #decode(byte[])} returns empty.
     */
    public static Envelope decodeOrNull(HotDecoder decoder, byte[] bytes, int start, int end) {
        Objects.checkFromToIndex(start, end, bytes.length);
        Envelope hot = decoder.decode(bytes, start, end);
        return hot != null ? hot : GeneratedCodec.decode(bytes, start, end).orElse(null);
    }
}
