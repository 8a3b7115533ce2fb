package io.whorl.core.feature.transaction;

import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.message.consensus.RegisterAttributes;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;

/**
 * What a swap stores in a register: a value, an intent, or nothing.
 *
 * @param value the bytes of the value or the intent; null for nothing
 */
public record SwapContent(byte[] value, RegisterAttributes attributes) {
    /** The content of a register without a value. */
    public static final SwapContent ABSENT = new SwapContent(null, RegisterAttributes.NONE);

    /** Returns the content that the result of an operation shows. */
    public static SwapContent of(RegisterResult result) {
        return new SwapContent(result.value(), result.attributes());
    }

    static SwapContent read(ByteReader in) {
        if (in.u8() == 0) {
            return ABSENT;
        }
        long expiresAt = in.varint(Long.MAX_VALUE, "an expiry");
        return new SwapContent(in.bytes(), RegisterAttributes.of(false, expiresAt));
    }

    void write(ByteWriter out) {
        out.u8(value == null ? 0 : 1);
        if (value != null) {
            out.varint(attributes.expiresAt()).bytes(value);
        }
    }

    int size() {
        return value == null ? 0 : value.length;
    }
}
