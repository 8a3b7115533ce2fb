package io.whorl.internal.feed;

import io.whorl.api.Codec;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;

/** Recognizes the keys and values that cannot be modified, so that callers can share one decoded object. */
public final class ImmutableTypes {
    private static final Set<Class<?>> JDK_VALUES = Set.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            Instant.class,
            Duration.class,
            LocalDate.class,
            LocalTime.class,
            LocalDateTime.class,
            OffsetDateTime.class,
            ZonedDateTime.class);

    private static final Set<Codec<?>> SCALAR_CODECS =
            Set.of(Codec.utf8(), Codec.int64(), Codec.sortedInt64(), Codec.int32(), Codec.uuid(), Codec.instant());

    private static final ClassValue<Boolean> IMMUTABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isImmutable(type, new HashSet<>());
        }
    };

    private ImmutableTypes() {}

    /** Returns true for the built-in codecs whose objects are immutable, and equal exactly if their bytes are. */
    public static boolean isScalar(Codec<?> codec) {
        return SCALAR_CODECS.contains(codec);
    }

    /** Returns true for texts, numbers, times, enums, and records that consist of these. */
    public static boolean isImmutable(Object value) {
        return IMMUTABLE.get(value.getClass());
    }

    private static boolean isImmutable(Class<?> type, Set<Class<?>> visitedRecords) {
        if (!type.isRecord()) {
            return type.isPrimitive() || Enum.class.isAssignableFrom(type) || JDK_VALUES.contains(type);
        }
        if (visitedRecords.add(type)) {
            for (RecordComponent component : type.getRecordComponents()) {
                if (!isImmutable(component.getType(), visitedRecords)) {
                    return false;
                }
            }
        }
        return true;
    }
}
