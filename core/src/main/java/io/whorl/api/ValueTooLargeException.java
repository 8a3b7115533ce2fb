package io.whorl.api;

/**
 * Thrown when an encoded value exceeds the size limit, either alone or together with the siblings of its key, or when a
 * transaction is too large. The write was not applied.
 */
public final class ValueTooLargeException extends WhorlException {
    private static final long serialVersionUID = 1L;

    private final long size;
    private final long limit;

    public ValueTooLargeException(long size, long limit, String message) {
        super(Outcome.NOT_APPLIED, message, null);
        this.size = size;
        this.limit = limit;
    }

    /** Returns the rejected size, in bytes. */
    public long size() {
        return size;
    }

    /** Returns the size limit, in bytes. */
    public long limit() {
        return limit;
    }
}
