package io.whorl.api;

import java.util.Objects;
import java.util.Optional;

/**
 * Thrown when a {@link Codec} throws an exception or returns null. A write whose value could not be encoded was not
 * applied. If decoding fails after a write, the write was applied, and the message says so.
 *
 * <p>The message never shows the value. It repeats the reason that one of Whorl's codecs gives, and otherwise names the
 * class of the codec's exception. That exception is the {@linkplain #getCause cause}, and its own message may quote the value.
 */
public final class CodecException extends WhorlException {
    private static final long serialVersionUID = 1L;

    /** Null unless a scan has failed. */
    private final String resumeToken;

    private final String bucket;
    private final transient Object key;

    public CodecException(Outcome outcome, String message, Throwable cause) {
        super(outcome, message, cause);
        this.resumeToken = null;
        this.bucket = null;
        this.key = null;
    }

    /** Creates the exception for an entry of a scan, with the token that continues the scan behind that entry. */
    public CodecException(String message, Throwable cause, String resumeToken) {
        super(Outcome.NOT_APPLIED, message, cause);
        this.resumeToken = Objects.requireNonNull(resumeToken, "resumeToken");
        this.bucket = null;
        this.key = null;
    }

    /** Creates a copy of an exception that also has the bucket and the key. */
    public CodecException(CodecException failure, String bucket, Object key) {
        super(failure.outcome(), failure.getMessage(), failure.getCause());
        this.resumeToken = failure.resumeToken;
        this.bucket = Objects.requireNonNull(bucket, "bucket");
        this.key = Objects.requireNonNull(key, "key");
    }

    /** Returns the name of the bucket, or empty if the failure concerns no particular key. */
    public Optional<String> bucket() {
        return Optional.ofNullable(bucket);
    }

    /**
     * Returns the key, or its {@code byte[]} if the key itself cannot be decoded. Empty if the failure concerns no particular key,
     * and after serialization.
     */
    public Optional<Object> key() {
        return Optional.ofNullable(key);
    }

    /**
     * Returns the token with which {@link Scan#after} continues behind the entry that could not be decoded. The scan
     * has returned all entries before that one. Empty if the exception does not come from a scan.
     */
    public Optional<String> resumeToken() {
        return Optional.ofNullable(resumeToken);
    }
}
