package io.whorl.cli.command;

import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Serializes values as single-line JSON. A record becomes an object with one field per component; null and empty
 * optional components are omitted. Records must be public, because their accessors are called by reflection, and their
 * component names are part of the {@code --json} output.
 */
public final class JsonOutput {
    private JsonOutput() {}

    static String of(Object value) {
        if (value == null) {
            return "null";
        } else if (value instanceof Number || value instanceof Boolean) {
            return value.toString();
        } else if (value instanceof Enum<?> constant) {
            return quote(constant.name().toLowerCase(Locale.ROOT));
        } else if (value instanceof Collection<?> elements) {
            return elements.stream().map(JsonOutput::of).collect(Collectors.joining(",", "[", "]"));
        } else if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> quote(entry.getKey().toString()) + ":" + of(entry.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        } else if (value instanceof Record record) {
            return of(components(record));
        }
        return quote(value.toString());
    }

    /** Returns an object with the fields of the record, and with one more if its value is present. */
    public static Map<String, Object> extend(Record record, String name, Optional<?> value) {
        Map<String, Object> fields = components(record);
        value.ifPresent(present -> fields.put(name, present));
        return fields;
    }

    private static Map<String, Object> components(Record record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                Object value = unwrapOptional(component.getAccessor().invoke(record));
                if (value != null) {
                    fields.put(component.getName(), value);
                }
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("component " + component + " cannot be read", e);
            }
        }
        return fields;
    }

    private static Object unwrapOptional(Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.orElse(null);
        } else if (value instanceof OptionalInt optional) {
            return optional.isPresent() ? optional.getAsInt() : null;
        } else if (value instanceof OptionalLong optional) {
            return optional.isPresent() ? optional.getAsLong() : null;
        }
        return value;
    }

    private static String quote(String text) {
        StringBuilder out = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (character == '"' || character == '\\') {
                out.append('\\').append(character);
            } else if (PrintableText.isControl(character)) {
                out.append(String.format(Locale.ROOT, "\\u%04x", (int) character));
            } else {
                out.append(character);
            }
        }
        return out.append('"').toString();
    }
}
