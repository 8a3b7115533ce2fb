package io.whorl.core.version;

import java.util.Objects;

/**
 * Thrown if bytes cannot be decoded. The failed attempt has no side effects. The message says what was found, at which
 * offset, and what was expected.
 */
public final class MalformedBytesException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The kind of error, for callers that handle the kinds differently. */
    public enum MalformationType {
        /** The input is shorter than its content requires. */
        TOO_SHORT,
        /** This version does not know the format, which most likely belongs to a newer version. */
        UNKNOWN_FORMAT,
        /** The checksum does not match, so the bytes are corrupt. */
        CHECKSUM,
        /** A correct encoder would not write these bytes. */
        NOT_CANONICAL
    }

    private final MalformationType kind;

    /**
     * Creates an exception.
     *
     * @param kind the kind of error
     * @param found what was found
     * @param offset the byte offset of the error, from 0
     * @param expected what was expected instead
     */
    public MalformedBytesException(MalformationType kind, String found, int offset, String expected) {
        super(found + " at byte " + offset + "; expected " + expected);
        this.kind = Objects.requireNonNull(kind, "kind");
    }

    /** Returns the kind of error. */
    public MalformationType kind() {
        return kind;
    }
}
