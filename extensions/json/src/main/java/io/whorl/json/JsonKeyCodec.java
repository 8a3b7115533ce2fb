package io.whorl.json;

import io.whorl.api.Codec;
import java.util.Arrays;
import java.util.function.Function;

/**
 * Encodes keys as JSON. It rejects a stored key that the type would write differently, because the decoded key would
 * not find its own entry.
 *
 * <p>Every look-up encodes its key, and must find whatever key is stored. So a key need only be readable, and not
 * complete. After the first key, only those with a nested object are read back, since its type may be abstract.
 */
final class JsonKeyCodec<T> implements Codec<T> {
    private final JsonMapping<T> mapping;
    private final Function<T, byte[]> writer;
    private volatile boolean hasReadBack;

    JsonKeyCodec(JsonMapping<T> mapping) {
        this(mapping, mapping::write);
    }

    JsonKeyCodec(JsonMapping<T> mapping, Function<T, byte[]> writer) {
        this.mapping = mapping;
        this.writer = writer;
    }

    @Override
    public byte[] encode(T key) {
        byte[] json = writer.apply(key);
        if (!hasReadBack || hasNestedObject(json)) {
            RoundTripCheck.readBack(mapping, json);
            hasReadBack = true;
        }
        return json;
    }

    /** A brace within a text also counts, which merely costs a read. */
    private static boolean hasNestedObject(byte[] json) {
        for (int i = 1; i < json.length; i++) {
            if (json[i] == '{') {
                return true;
            }
        }
        return false;
    }

    @Override
    public T decode(byte[] bytes) {
        T key = mapping.read(bytes);
        if (key != null && !Arrays.equals(writer.apply(key), bytes)) {
            throw JsonErrors.unreachableKey(mapping.typeName());
        }
        return key;
    }

    @Override
    public String toString() {
        return "JsonKeyCodec[" + mapping.typeName() + "]";
    }
}
