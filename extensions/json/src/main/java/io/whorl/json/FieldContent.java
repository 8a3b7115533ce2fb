package io.whorl.json;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Reduces the value of a {@linkplain HiddenFields hidden field} to texts, lists and maps. It calls no getters, because
 * the value may be a service or a connection. Objects of the JDK that are not data, such as locks, become null.
 */
final class FieldContent {
    /** Ends cycles, and keeps a reference into the application from being followed far. */
    private static final int MAX_DEPTH = 4;

    private static final List<Class<?>> SCALARS = List.of(
            CharSequence.class,
            Number.class,
            Boolean.class,
            Character.class,
            Enum.class,
            UUID.class,
            URI.class,
            Locale.class,
            Currency.class);

    private FieldContent() {}

    static Object of(Object value) throws IllegalAccessException {
        return of(value, 0);
    }

    /** Returns true for an instance field that the application has declared, and that is not transient. */
    static boolean isReadable(Field field) {
        ClassLoader loader = field.getDeclaringClass().getClassLoader();
        return loader != null
                && loader != ClassLoader.getPlatformClassLoader()
                && !Modifier.isStatic(field.getModifiers())
                && !Modifier.isTransient(field.getModifiers())
                && !field.getName().contains("$")
                && field.trySetAccessible();
    }

    private static Object of(Object value, int depth) throws IllegalAccessException {
        if (value == null || depth > MAX_DEPTH) {
            return null;
        }
        if (isScalar(value)) {
            return value.toString();
        }
        if (value instanceof Date date) {
            return date.getTime();
        }
        if (value instanceof byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        }
        if (value instanceof Optional<?> optional) {
            return of(optional.orElse(null), depth);
        }
        if (value instanceof Map<?, ?> map) {
            List<Object> entries = new ArrayList<>();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                entries.add(Arrays.asList(of(entry.getKey(), depth + 1), of(entry.getValue(), depth + 1)));
            }
            return entries;
        }
        if (value instanceof Collection<?> collection) {
            return ofArray(collection.toArray(), depth);
        }
        return value.getClass().isArray() ? ofArray(value, depth) : ofFields(value, depth);
    }

    private static boolean isScalar(Object value) {
        return SCALARS.stream().anyMatch(type -> type.isInstance(value))
                || value.getClass().getPackageName().equals("java.time");
    }

    /** Leaves out the elements without content, so that a list of listeners counts as empty. */
    private static List<Object> ofArray(Object array, int depth) throws IllegalAccessException {
        List<Object> elements = new ArrayList<>();
        for (int i = 0; i < Array.getLength(array); i++) {
            Optional.ofNullable(of(Array.get(array, i), depth + 1)).ifPresent(elements::add);
        }
        return elements;
    }

    private static Map<String, Object> ofFields(Object object, int depth) throws IllegalAccessException {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (isReadable(field)) {
                    fields.put(field.getName(), of(field.get(object), depth + 1));
                }
            }
        }
        return fields.isEmpty() ? null : fields;
    }
}
