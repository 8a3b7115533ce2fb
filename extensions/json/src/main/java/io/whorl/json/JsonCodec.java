package io.whorl.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.whorl.api.Codec;
import java.lang.reflect.Type;
import java.math.BigInteger;
import java.util.Objects;

/**
 * A codec that stores objects as JSON, with Jackson 2.
 *
 * <pre>{@code
 * record Order(String customer, List<String> items, Instant at) {}
 * Bucket<String, Order> orders = node.bucket("orders", Codec.utf8(), JsonCodec.of(Order.class));
 * }</pre>
 *
 * <p>The default mapper supports records, beans, collections, {@code Optional} and the types of {@code java.time}, which
 * it writes as ISO 8601 text. It ignores unknown fields, because two versions of an application run side by side during
 * a deployment. A missing field becomes null, zero or an empty {@code Optional}. The older version drops the fields that
 * it does not know when it writes a value back.
 *
 * <p>Of a record, the default mapper stores the components, and ignores other methods that are named like getters. A
 * bean's property must be a public field, or have a getter and either a setter or a field of the same name. Other fields
 * are not restored. A {@code java.sql.Timestamp} keeps its nanoseconds, except in a key or with {@code @JsonFormat}.
 *
 * <p>If the application has {@code com.fasterxml.jackson.module:jackson-module-kotlin}, the default mapper also supports
 * Kotlin's data classes. It names their properties as those of a bean, so {@code isActive} is stored as {@code "active"}.
 * A property that stored values lack must have a default value, or be nullable or primitive.
 *
 * <p>With any mapper, the codec reads each value back before it is stored. It rejects a value that Jackson cannot read,
 * or that would lose a property, as a subclass does without {@code @JsonTypeInfo}. A decimal number in an {@code Object}
 * or a {@code Number} is read as a {@code Double} if that keeps its digits, and otherwise as a {@code BigDecimal}. A
 * stored number with a fraction is not read as an {@code int}, a {@code long} or a {@code BigInteger}.
 *
 * <p>The codec can encode keys if equal keys have the same JSON. That is true of records of strings and numbers, but not
 * of sets and maps, whose order may differ. Any change of a key's type changes that JSON, except a new component with
 * {@code @JsonInclude(NON_NULL)}, or {@code NON_DEFAULT} for a primitive. A scan or a stream fails at a stored key
 * that the type cannot address. Instances are thread-safe.
 *
 * @param <T> the application's type
 * @see Jackson3Codec
 */
public final class JsonCodec<T> implements Codec<T> {
    /** Lacks {@link ExactTimestamps}, because other bytes would not find the stored keys. */
    private static final ObjectMapper KEY_MAPPER = KotlinSupport.addTo(defaultMapper());

    private static final ObjectMapper DEFAULT_MAPPER = KotlinSupport.addTo(valueMapper());
    private static final ObjectMapper INSPECTOR =
            KotlinSupport.addTo(valueMapper().setAnnotationIntrospector(new EmptyValueInclusion()));

    private final JsonMapping<T> mapping;
    private final RoundTripCheck<T> check;
    private final Codec<T> keys;

    private JsonCodec(ObjectMapper mapper, Type declared) {
        JavaType type = mapper.constructType(declared);
        if (mapper == DEFAULT_MAPPER) {
            this.mapping = new Jackson2Mapping<>(mapper, INSPECTOR, strictReader(mapper), type);
            this.check = new RoundTripCheck<>(mapping, JsonContent.EXACT_TEXT, declared);
            this.keys =
                    new JsonKeyCodec<>(new Jackson2Mapping<>(KEY_MAPPER, KEY_MAPPER, strictReader(KEY_MAPPER), type));
        } else {
            this.mapping = new Jackson2Mapping<>(mapper, mapper, mapper.reader(), type);
            this.check = new RoundTripCheck<>(mapping, JsonContent.ANY_TEXT, declared);
            this.keys = new JsonKeyCodec<>(mapping);
        }
    }

    /** Returns a codec for a class, with the default mapper. */
    public static <T> JsonCodec<T> of(Class<T> type) {
        return of(DEFAULT_MAPPER, type);
    }

    /** Returns a codec for a generic type, such as {@code new TypeReference<List<Order>>() {}}, with the default mapper. */
    public static <T> JsonCodec<T> of(TypeReference<T> type) {
        return of(DEFAULT_MAPPER, type);
    }

    /** Returns a codec for a class. The mapper's configuration applies unchanged, also to unknown fields. */
    public static <T> JsonCodec<T> of(ObjectMapper mapper, Class<T> type) {
        Objects.requireNonNull(mapper, "mapper");
        return new JsonCodec<>(mapper, Objects.requireNonNull(type, "type"));
    }

    /** Returns a codec for a generic type. The mapper's configuration applies unchanged, also to unknown fields. */
    public static <T> JsonCodec<T> of(ObjectMapper mapper, TypeReference<T> type) {
        Objects.requireNonNull(mapper, "mapper");
        return new JsonCodec<>(mapper, Objects.requireNonNull(type, "type").getType());
    }

    /**
     * Returns a reader that rejects text after the value. The mapper itself must accept it, because deserializers call
     * the mapper for a part of a value, as those of Kotlin's value classes do.
     */
    private static ObjectReader strictReader(ObjectMapper mapper) {
        return mapper.reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    }

    private static ObjectMapper valueMapper() {
        boolean hasTimestamps = ModuleLayer.boot().findModule("java.sql").isPresent();
        return hasTimestamps ? defaultMapper().registerModule(ExactTimestamps.module()) : defaultMapper();
    }

    private static ObjectMapper defaultMapper() {
        // Whatever was written must be readable, and the node already limits the size of a value.
        StreamReadConstraints anyLength = StreamReadConstraints.builder()
                .maxStringLength(Integer.MAX_VALUE)
                .maxNumberLength(Integer.MAX_VALUE)
                .maxNameLength(Integer.MAX_VALUE)
                .build();
        return JsonMapper.builder(JsonFactory.builder()
                        .streamReadConstraints(anyLength)
                        .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
                        .build())
                .addModules(new JavaTimeModule(), new Jdk8Module())
                .addModule(new SimpleModule().addDeserializer(BigInteger.class, new ExactBigIntegerDeserializer()))
                .accessorNaming(new RecordComponentNaming())
                // Otherwise a second getter of the same list adds its elements again whenever the value is read.
                .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                // These two make a date with a zone or an offset equal to the one that was written.
                .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .build();
    }

    @Override
    public byte[] encode(T value) {
        return check.write(value);
    }

    @Override
    public T decode(byte[] bytes) {
        return mapping.read(bytes);
    }

    @Override
    public Codec<T> forKeys() {
        return keys;
    }

    @Override
    public String toString() {
        return "JsonCodec[" + mapping.typeName() + "]";
    }
}
