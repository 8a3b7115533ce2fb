package io.whorl.json;

import java.util.List;

/** The exceptions of the JSON codecs. They name the type and the position, but never quote a stored value. */
final class JsonErrors {
    private static final int MAX_PATH_CHARS = 80;

    private JsonErrors() {}

    static IllegalArgumentException unwritable(String type, Exception cause) {
        return new IllegalArgumentException("Jackson cannot write this " + type + " as JSON; see the cause", cause);
    }

    static IllegalArgumentException notConstructible(String type, Exception cause) {
        return new IllegalArgumentException("Jackson cannot create a " + type + "; see the cause", cause);
    }

    static IllegalArgumentException writtenButUnreadable(String type, Exception cause) {
        return new IllegalArgumentException(
                "Jackson can write " + type + " but cannot read it back. Use a record, add a constructor without"
                        + " parameters, or name the subtypes of an interface with @JsonTypeInfo and @JsonSubTypes",
                cause);
    }

    /** Has no cause, because Jackson's message quotes the value, which may be a secret. */
    static IllegalArgumentException mismatch(String type, List<String> path) {
        String pointer = "/" + String.join("/", path);
        String position =
                path.isEmpty() ? "" : " at " + pointer.substring(0, Math.min(pointer.length(), MAX_PATH_CHARS));
        return new IllegalArgumentException("the stored bytes are not the JSON of a " + type + position
                + ". Another codec or an incompatible version of the type may have written them");
    }
}
