package io.whorl.internal.scan;

import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.node.request.Gateway;
import io.whorl.internal.request.RequestSender;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sends several requests at once, and continues on the thread that completes the last of them.
 *
 * @param <T> the response to one request
 */
public final class ConcurrentRequests<T> {
    private final Callback<?> caller;
    private final Consumer<List<T>> onResponses;
    private final AtomicReferenceArray<T> responses;
    private final AtomicReference<Failure> failure = new AtomicReference<>();
    private final AtomicInteger pending;

    private ConcurrentRequests(int count, Callback<?> caller, Consumer<List<T>> onResponses) {
        this.caller = caller;
        this.onResponses = onResponses;
        this.responses = new AtomicReferenceArray<>(count);
        this.pending = new AtomicInteger(count);
    }

    /**
     * Sends the requests.
     *
     * @param caller receives the first failure, if there is one
     * @param onResponses otherwise receives the responses, in the order of the requests
     */
    public static <T> void send(
            List<RequestSender<T>> requests, Gateway gateway, Callback<?> caller, Consumer<List<T>> onResponses) {
        if (requests.isEmpty()) {
            onResponses.accept(List.of());
            return;
        }
        ConcurrentRequests<T> round = new ConcurrentRequests<>(requests.size(), caller, onResponses);
        for (int i = 0; i < requests.size(); i++) {
            requests.get(i).send(gateway, round.callback(i));
        }
    }

    private Callback<T> callback(int index) {
        return new Callback<>() {
            @Override
            public void onSuccess(T response) {
                responses.set(index, response);
                onCompletion();
            }

            @Override
            public void onFailure(Failure cause) {
                failure.compareAndSet(null, cause);
                onCompletion();
            }

            @Override
            public boolean isAwaited() {
                return caller.isAwaited();
            }
        };
    }

    private void onCompletion() {
        if (pending.decrementAndGet() > 0) {
            return;
        }
        if (failure.get() != null) {
            caller.onFailure(failure.get());
        } else {
            onResponses.accept(IntStream.range(0, responses.length())
                    .mapToObj(responses::get)
                    .toList());
        }
    }
}
