package io.whorl.backup.bucket;

import io.whorl.api.Codec;
import java.nio.ByteBuffer;

/** A codec that passes the stored bytes of simple and composite keys through unchanged. */
public record RawKeyCodec(boolean isComposite) implements Codec<ByteBuffer> {
    @Override
    public byte[] encode(ByteBuffer key) {
        return key.array();
    }

    @Override
    public ByteBuffer decode(byte[] bytes) {
        return ByteBuffer.wrap(bytes);
    }
}
