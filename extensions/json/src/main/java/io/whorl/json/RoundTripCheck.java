package io.whorl.json;

import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads each value back before it is stored. Jackson writes much that it cannot read, or reads only in part, and the
 * type does not tell: a list of an abstract type is readable while it is empty.
 *
 * <p>The check compares the JSON of the value with the JSON of what was read. It thus also accepts whatever the
 * application has configured Jackson to ignore. It trusts {@code equals}, which a class may lack or base on an id, only for
 * {@link ValueTypes}.
 */
record RoundTripCheck<T>(JsonMapping<T> mapping, JsonContent content, boolean hasCompleteEquals) {

    RoundTripCheck(JsonMapping<T> mapping, JsonContent content, Type type) {
        this(mapping, content, ValueTypes.hasCompleteEquals(type));
    }

    /** Returns the JSON of a value, or throws if the value would not be read back whole. */
    byte[] write(T value) {
        byte[] json = mapping.write(value);
        T copy = readBack(mapping, json);
        if (hasCompleteEquals && copy.equals(value)) {
            return json;
        }
        byte[] original = mapping.writesAllProperties(value) ? json : describe(value);
        Optional<List<String>> loss = findLoss(value, original, copy);
        if (loss.isPresent()) {
            throw JsonErrors.incomplete(mapping.typeName(), loss.get());
        }
        return json;
    }

    private Optional<List<String>> findLoss(T value, byte[] original, T copy) {
        byte[] restored = describe(copy);
        if (Arrays.equals(original, restored)) {
            return Optional.empty();
        }
        // A getter may compute its result from the clock. Only what is the same before and after is content.
        Object stable = JsonContent.commonPart(mapping.parse(original), mapping.parse(describe(value)));
        return content.findLoss(stable, mapping.parse(restored));
    }

    /** Reads JSON that was just written. */
    static <T> T readBack(JsonMapping<T> mapping, byte[] json) {
        T copy;
        try {
            copy = mapping.read(json);
        } catch (IllegalArgumentException e) {
            throw JsonErrors.writtenButUnreadable(mapping.typeName(), e);
        }
        if (copy == null) {
            throw JsonErrors.readAsNull(mapping.typeName());
        }
        return copy;
    }

    private byte[] describe(T value) {
        try {
            return mapping.writeAllProperties(value);
        } catch (IllegalArgumentException notData) {
            // A generated subclass, such as a lazy proxy, has getters for its own machinery.
            return mapping.write(value);
        }
    }
}
