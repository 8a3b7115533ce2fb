package io.whorl.core.message.value;

import io.whorl.api.Outcome;

/**
 * The failure of a request, as a value. The host converts it to an exception for the caller. The records differ in the
 * numbers that they report.
 */
public sealed interface Failure {

    /** Returns a failure that has no numbers to report. */
    static GeneralFailure of(FailureType kind, Outcome outcome, String detail) {
        return new GeneralFailure(kind, outcome, 0, 0, detail);
    }

    /** Returns the type of failure. */
    FailureType kind();

    /** Returns what is known about the request's effect. */
    Outcome outcome();

    /** Returns a sentence for the exception's message. */
    String detail();

    /** Returns a copy with the given outcome. */
    Failure withOutcome(Outcome other);

    /**
     * A failure of any type but {@link FailureType#OVERLOADED} and {@link FailureType#VALUE_TOO_LARGE}.
     *
     * @param responded how many of the required nodes had responded, or were reachable
     * @param required how many responses the request needed, or 0 if that does not apply
     */
    record GeneralFailure(FailureType kind, Outcome outcome, long responded, long required, String detail)
            implements Failure {
        /** Rejects the types that have a record of their own. */
        public GeneralFailure {
            if (kind == FailureType.OVERLOADED || kind == FailureType.VALUE_TOO_LARGE) {
                throw new IllegalArgumentException("a failure of type " + kind + " has a record of its own");
            }
        }

        @Override
        public GeneralFailure withOutcome(Outcome other) {
            return new GeneralFailure(kind, other, responded, required, detail);
        }

        public GeneralFailure withDetail(String other) {
            return new GeneralFailure(kind, outcome, responded, required, other);
        }
    }

    /**
     * A node had no capacity for the request.
     *
     * @param retryAfterNanos the suggested delay before the next attempt
     */
    record OverloadFailure(Outcome outcome, long retryAfterNanos, String detail) implements Failure {
        @Override
        public FailureType kind() {
            return FailureType.OVERLOADED;
        }

        @Override
        public OverloadFailure withOutcome(Outcome other) {
            return new OverloadFailure(other, retryAfterNanos, detail);
        }
    }

    /**
     * A write would have made a record too large.
     *
     * @param bytes the rejected size
     * @param maxBytes the limit
     */
    record SizeFailure(Outcome outcome, long bytes, long maxBytes, String detail) implements Failure {
        @Override
        public FailureType kind() {
            return FailureType.VALUE_TOO_LARGE;
        }

        @Override
        public SizeFailure withOutcome(Outcome other) {
            return new SizeFailure(other, bytes, maxBytes, detail);
        }
    }

    /** The types of failure. Each corresponds to an exception in {@code io.whorl.api}. */
    enum FailureType {
        QUORUM_UNAVAILABLE,
        REPLICAS_FAILED,
        TIMED_OUT,
        OVERLOADED,
        STORAGE_FULL,
        VALUE_TOO_LARGE,
        BUCKET_MISMATCH,
        CHANGE_REFUSED,
        NODE_CLOSED,
        STORAGE_FAILURE,
        /** A client lacks a permission. Never sent between nodes. */
        ACCESS_DENIED,
        /** A client has sent an invalid request. Never sent between nodes. */
        INVALID;

        /**
         * Returns true if a failure of this type can pass without an operator, so that a retry is worthwhile. A closed node
         * counts, because a client reports a member that has stopped in this way, and another member can take its place.
         */
        public boolean isTransient() {
            return switch (this) {
                case QUORUM_UNAVAILABLE, REPLICAS_FAILED, TIMED_OUT, OVERLOADED, NODE_CLOSED -> true;
                case STORAGE_FULL,
                        VALUE_TOO_LARGE,
                        BUCKET_MISMATCH,
                        CHANGE_REFUSED,
                        STORAGE_FAILURE,
                        ACCESS_DENIED,
                        INVALID -> false;
            };
        }
    }
}
