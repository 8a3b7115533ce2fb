package io.whorl.internal.lock;

/** Reports that a register holds something other than the expected kind of lock. */
final class ForeignValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    ForeignValueException() {
        super("the value is not that of a lock");
    }
}
