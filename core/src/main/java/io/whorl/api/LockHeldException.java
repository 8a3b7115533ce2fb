package io.whorl.api;

/** Thrown when a lock was taken for as long as the caller would wait; the message says whether this process holds it. Nothing was done. */
public final class LockHeldException extends WhorlException {
    private static final long serialVersionUID = 1L;

    public LockHeldException(String message) {
        super(Outcome.NOT_APPLIED, message, null);
    }
}
