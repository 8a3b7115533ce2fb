package io.whorl.api;

import java.util.Objects;
import java.util.Optional;

/**
 * Thrown when a {@link Codec} throws an exception or returns null. A write whose value could not be encoded was not
 * applied. If decoding fails after a write, the write was applied, and the message says so.
 */
public final class CodecException extends WhorlException {
    private static final long serialVersionUID = 1L;

    /** Null unless a scan has failed. */
    private final String resumeToken;

    public CodecException(Outcome outcome, String message, Throwable cause) {
        super(outcome, message, cause);
        this.resumeToken = null;
    }

    /** Creates the exception for an entry of a scan, with the token that continues the scan behind that entry. */
    public CodecException(String message, Throwable cause, String resumeToken) {
        super(Outcome.NOT_APPLIED, message, cause);
        this.resumeToken = Objects.requireNonNull(resumeToken, "resumeToken");
    }

    /**
     * Returns the token with which {@link Scan#after} continues behind the entry that could not be decoded. The scan
     * has returned all entries before that one. Empty if the exception does not come from a scan.
     */
    public Optional<String> resumeToken() {
        return Optional.ofNullable(resumeToken);
    }
}
