package io.whorl.json;

import io.whorl.api.Codec;
import java.util.Objects;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.exc.InvalidDefinitionException;

/**
 * Like {@link JsonCodec}, but with the application's own Jackson 3 mapper, such as that of Spring Boot 4. The mapper's
 * configuration applies unchanged.
 *
 * <p>This is a separate class so that applications without Jackson 3 can compile calls to {@code JsonCodec.of}.
 *
 * @param <T> the application's type
 */
public final class Jackson3Codec<T> implements Codec<T> {
    private final ObjectWriter writer;
    private final ObjectReader reader;
    private final String typeName;
    private final FirstValueCheck firstValue;

    private Jackson3Codec(ObjectMapper mapper, JavaType type) {
        this.writer = mapper.writerFor(type);
        this.reader = mapper.readerFor(type);
        this.typeName = type.toCanonical();
        this.firstValue = new FirstValueCheck(typeName);
    }

    /** Returns a codec for a class. */
    public static <T> Jackson3Codec<T> of(ObjectMapper mapper, Class<T> type) {
        Objects.requireNonNull(mapper, "mapper");
        return new Jackson3Codec<>(mapper, mapper.constructType(Objects.requireNonNull(type, "type")));
    }

    /** Returns a codec for a generic type. */
    public static <T> Jackson3Codec<T> of(ObjectMapper mapper, TypeReference<T> type) {
        Objects.requireNonNull(mapper, "mapper");
        return new Jackson3Codec<>(mapper, mapper.constructType(Objects.requireNonNull(type, "type")));
    }

    @Override
    public byte[] encode(T value) {
        byte[] json;
        try {
            json = writer.writeValueAsBytes(value);
        } catch (JacksonException e) {
            throw JsonErrors.unwritable(typeName, e);
        }
        firstValue.check(this, json);
        return json;
    }

    @Override
    public T decode(byte[] bytes) {
        try {
            return reader.readValue(bytes);
        } catch (InvalidDefinitionException e) {
            throw JsonErrors.notConstructible(typeName, e);
        } catch (JacksonException e) {
            throw JsonErrors.mismatch(
                    typeName,
                    e.getPath().stream().map(Jackson3Codec::pathElement).toList());
        }
    }

    private static String pathElement(JacksonException.Reference reference) {
        return Objects.requireNonNullElse(reference.getPropertyName(), String.valueOf(reference.getIndex()));
    }

    @Override
    public String toString() {
        return "Jackson3Codec[" + typeName + "]";
    }
}
