package io.whorl.json;

import io.whorl.api.Codec;

/**
 * Decodes the first value that a codec encodes. Jackson writes many types that it cannot read, and without this check
 * the application would find out only after it has stored such values.
 */
final class FirstValueCheck {
    private final String typeName;
    private volatile boolean passed;

    FirstValueCheck(String typeName) {
        this.typeName = typeName;
    }

    /** Decodes the JSON, unless an earlier value has passed the check. */
    void check(Codec<?> codec, byte[] json) {
        if (passed) {
            return;
        }
        try {
            codec.decode(json);
        } catch (IllegalArgumentException e) {
            throw JsonErrors.writtenButUnreadable(typeName, e);
        }
        passed = true;
    }
}
