package io.whorl.api;

/** Thrown when a {@link View} needs more memory than its bound allows. The bucket is not affected. */
public final class ViewTooLargeException extends WhorlException {
    private static final long serialVersionUID = 1L;

    private final long maxBytes;

    /** Creates an exception for a view with the given bound. */
    public ViewTooLargeException(long maxBytes, String message) {
        super(Outcome.NOT_APPLIED, message, null);
        this.maxBytes = maxBytes;
    }

    /** Returns the bound of the view, in bytes. */
    public long maxBytes() {
        return maxBytes;
    }
}
