package io.whorl.console;

/** Ends an HTTP request with an error status and a message for the user. */
final class RequestRejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    RequestRejection(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    int status() {
        return status;
    }
}
