package io.whorl.backup.mirror;

import io.whorl.api.RequestInterruptedException;
import io.whorl.api.WhorlException;
import java.util.function.Supplier;

/**
 * A failed request to the source. Both clusters fail with the same messages, and an operator has to know which one to
 * repair. Within a mirror, a bare {@link WhorlException} therefore comes from the spare.
 */
public final class MirrorSourceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MirrorSourceException(WhorlException failure) {
        super(failure.getMessage(), failure);
    }

    /** Runs requests to the source, and wraps their failure. An interrupt is not a failure of the source. */
    static <T> T fromSource(Supplier<T> requests) {
        try {
            return requests.get();
        } catch (RequestInterruptedException e) {
            throw e;
        } catch (WhorlException e) {
            throw new MirrorSourceException(e);
        }
    }

    /** Returns what the request has thrown. */
    public WhorlException failure() {
        return (WhorlException) getCause();
    }
}
