package io.whorl.internal.request;

import io.whorl.api.RequestKind;
import io.whorl.api.RequestResult;
import io.whorl.core.node.request.Gateway;
import io.whorl.internal.flight.FlightEvents;
import io.whorl.internal.platform.Platform;

/** Records the outcome of the application's requests in the metrics and in the flight recorder. Thread-safe. */
public final class RequestRecorder {
    private final Platform platform;
    private final Gateway gateway;

    RequestRecorder(Platform platform, Gateway gateway) {
        this.platform = platform;
        this.gateway = gateway;
    }

    /** Reads the clock by which requests are timed. */
    public long nanoTime() {
        return platform.nanoTime();
    }

    /** @param startedAt when the request started, by {@link #nanoTime} */
    public void succeeded(RequestKind kind, long startedAt) {
        long nanos = platform.nanoTime() - startedAt;
        gateway.meters().requests().record(kind, RequestResult.OK, nanos);
        FlightEvents.succeeded(gateway.id(), kind, nanos);
    }

    /** See {@link Platform#onAssertionFailed}. */
    void onAssertionFailed(AssertionError error) {
        platform.onAssertionFailed(error);
    }

    /** Records a request that failed or was rejected. */
    public void failed(RequestKind kind, Throwable thrown) {
        gateway.meters().requests().record(kind, RequestResult.of(thrown), 0);
        FlightEvents.failed(gateway.id(), kind, thrown);
    }
}
