package io.whorl.api;

/**
 * Thrown when a request fails or a node cannot start. The subclass identifies the reason, and {@link #outcome()}
 * indicates whether the request may have taken effect. Programming errors are reported as
 * {@link IllegalArgumentException} or {@link NullPointerException} instead.
 */
public abstract class WhorlException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Outcome outcome;

    WhorlException(Outcome outcome, String message, Throwable cause) {
        this(outcome, message, cause, true);
    }

    WhorlException(Outcome outcome, String message, Throwable cause, boolean writableStackTrace) {
        super(message, cause, true, writableStackTrace);
        this.outcome = outcome;
    }

    /** Returns whether the request definitely had no effect, or may have had one. */
    public final Outcome outcome() {
        return outcome;
    }
}
