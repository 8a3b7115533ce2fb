package io.whorl.api;

/**
 * Thrown when a bucket exists with different options than the caller requested, or has been dropped, or when
 * the key of a lock holds an ordinary register. The request was not applied.
 */
public final class BucketMismatchException extends WhorlException {
    private static final long serialVersionUID = 1L;

    public BucketMismatchException(String message) {
        super(Outcome.NOT_APPLIED, message, null);
    }
}
