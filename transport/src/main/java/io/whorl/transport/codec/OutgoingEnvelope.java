package io.whorl.transport.codec;

import io.whorl.core.message.Envelope;
import io.whorl.core.version.ByteWriter;

/**
 * An envelope that is ready to be sent, and whose encoded size is known. Immutable.
 *
 * <p>The messages that {@link HotEncoder} knows are encoded only when they are {@linkplain #writeTo written}, so their values go
 * straight into the socket's buffer. That is safe because nothing modifies the arrays in a message. Other messages are
 * encoded at once, because the generated code has to build all of a message to know its size.
 */
public final class OutgoingEnvelope {
    /** Null if the envelope is already encoded. */
    private final Envelope envelope;

    private final int messageSize;
    private final int size;
    private final byte[] encoded;

    private OutgoingEnvelope(Envelope envelope, int messageSize, byte[] encoded) {
        this.envelope = envelope;
        this.messageSize = messageSize;
        this.size = envelope == null ? encoded.length : Math.toIntExact(HotEncoder.envelopeSize(envelope, messageSize));
        this.encoded = encoded;
    }

    /**
     * Prepares an envelope for sending.
     *
     * @throws IllegalArgumentException if the message has more than {@link MessageCodec#MAX_ENTRIES} entries
     */
    public static OutgoingEnvelope of(Envelope envelope) {
        long messageSize = HotEncoder.messageSize(envelope.message());
        return messageSize == HotEncoder.NOT_HOT
                ? new OutgoingEnvelope(null, 0, GeneratedCodec.encode(envelope))
                : new OutgoingEnvelope(envelope, Math.toIntExact(messageSize), null);
    }

    /** Returns the number of bytes that {@link #writeTo} writes. */
    public int size() {
        return size;
    }

    /** Writes the encoded envelope. May be called repeatedly. */
    public void writeTo(ByteWriter out) {
        if (envelope == null) {
            out.raw(encoded);
        } else {
            HotEncoder.write(out, envelope, messageSize);
        }
    }

    /** Returns the encoded envelope. The array may be shared with this object, and with the results of other calls. */
    public byte[] toBytes() {
        if (envelope == null) {
            return encoded;
        }
        ByteWriter out = new ByteWriter(size());
        writeTo(out);
        return out.finish();
    }
}
