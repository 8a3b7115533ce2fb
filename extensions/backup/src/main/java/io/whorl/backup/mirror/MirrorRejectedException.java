package io.whorl.backup.mirror;

/** Thrown if a bucket must not be mirrored as things are. The message says what to do. */
public final class MirrorRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MirrorRejectedException(String message) {
        super(message);
    }
}
