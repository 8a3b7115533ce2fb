package io.whorl.api;

/**
 * Thrown when a request can no longer reach its quorum, because too many nodes rejected it or became unreachable. The
 * message gives the most recent reason. The outcome of a write is unknown, unless no node accepted it.
 *
 * <p>It is also thrown if an update or a transaction conflicts with other callers until its deadline, and if a query's
 * index is still being built.
 */
public final class ReplicasFailedException extends WhorlException {
    private static final long serialVersionUID = 1L;

    private final int acknowledged;
    private final int required;

    public ReplicasFailedException(Outcome outcome, int acknowledged, int required, String message) {
        super(outcome, message, null);
        this.acknowledged = acknowledged;
        this.required = required;
    }

    /** Returns the number of acknowledgements received. */
    public int acknowledged() {
        return acknowledged;
    }

    /** Returns the number of acknowledgements that the request needed. */
    public int required() {
        return required;
    }
}
