package io.whorl.backup.text;

/** Thrown if a file cannot be imported. The message names the line and the cause, but not the file. */
public final class InvalidTextException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long line;
    private final String reason;

    public InvalidTextException(long line, String reason) {
        super("line " + line + ": " + reason);
        this.line = line;
        this.reason = reason;
    }

    public long line() {
        return line;
    }

    /** Returns an exception whose message ends with another sentence. */
    public InvalidTextException withAdvice(String advice) {
        return new InvalidTextException(line, reason + ". " + advice);
    }
}
