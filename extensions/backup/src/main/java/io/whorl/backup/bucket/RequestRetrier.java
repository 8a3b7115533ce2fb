package io.whorl.backup.bucket;

import io.whorl.api.NodeClosedException;
import io.whorl.api.Outcome;
import io.whorl.api.OverloadedException;
import io.whorl.api.QuorumUnavailableException;
import io.whorl.api.WhorlException;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.DispatcherOwner;
import io.whorl.internal.request.TransientFailures;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Retries requests for up to two minutes while nodes are restarting or overloaded. */
public final class RequestRetrier {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long PAUSE_MILLIS = 200;
    private static final RetryWarning WARNING = new RetryWarning(LoggerFactory.getLogger(RequestRetrier.class)::warn);

    private RequestRetrier() {}

    /** @param caller the node, client or handle that sends the request. The retries end when it is closed */
    public static <T> T retry(Object caller, Supplier<T> request) {
        return retryIf(Platform.system(), request, failure -> isTransient(failure, caller));
    }

    private static boolean isTransient(WhorlException failure, Object caller) {
        if (caller instanceof DispatcherOwner owner) {
            return TransientFailures.isTransient(failure, owner.requests());
        }
        // An application's wrapper does not show whether it is closed, or only the member that it has called.
        boolean mayBeClosed = failure instanceof NodeClosedException && failure.outcome() == Outcome.NOT_APPLIED;
        return TransientFailures.isTransient(failure) && !mayBeClosed;
    }

    /**
     * Retries only while the request is rejected for overload. A rejected request was not applied, so it need not be
     * idempotent.
     */
    public static <T> T untilAdmitted(Platform platform, Supplier<T> request) {
        return retryIf(platform, request, failure -> failure instanceof OverloadedException);
    }

    private static <T> T retryIf(Platform platform, Supplier<T> request, Predicate<WhorlException> isRetried) {
        long deadline = platform.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return request.get();
            } catch (WhorlException e) {
                if (!isRetried.test(e) || platform.nanoTime() - deadline > 0) {
                    throw e;
                }
                if (e instanceof QuorumUnavailableException) {
                    WARNING.onMissingQuorum(platform.nanoTime());
                }
                pause(platform, e);
            }
        }
    }

    private static void pause(Platform platform, WhorlException failure) {
        long millis = failure instanceof OverloadedException overloaded
                ? Math.max(1, overloaded.retryAfter().toMillis())
                : PAUSE_MILLIS;
        try {
            platform.sleep(TimeUnit.MILLISECONDS.toNanos(millis));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure;
        }
    }
}
