package io.whorl.json;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Writes the same JSON with and without Jackson's Kotlin module, for everything that can be stored without it. Otherwise adding the
 * module to an application would make some of its stored keys unreachable. The result depends on the object alone.
 *
 * @param reader the mapping that reads stored JSON, with the module
 * @param withModule writes an object with the module
 * @param plain the mapping without the module
 * @param plainCheck throws {@link IllegalArgumentException} if an object cannot be stored without the module
 */
record ModuleNeutralWriter<T>(
        JsonMapping<T> reader, Function<T, byte[]> withModule, JsonMapping<T> plain, Consumer<T> plainCheck)
        implements Function<T, byte[]> {

    @Override
    public byte[] apply(T value) {
        byte[] json = withModule.apply(value);
        try {
            byte[] plainJson = plain.write(value);
            if (!Arrays.equals(plainJson, json)) {
                plainCheck.accept(value);
                RoundTripCheck.readBack(reader, plainJson);
            }
            return plainJson;
        } catch (IllegalArgumentException needsModule) {
            return json;
        }
    }
}
