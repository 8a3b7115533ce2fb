package io.whorl.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Pauses a node by occupying its threads with tasks that wait. */
final class NodePause {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Returns once every thread has finished its current task and waits, or the node has stopped. */
    NodePause(List<Executor> threads, CompletableFuture<?> stopped) {
        List<CompletableFuture<Void>> waiting = new ArrayList<>();
        for (Executor thread : threads) {
            CompletableFuture<Void> begun = new CompletableFuture<>();
            waiting.add(begun);
            thread.execute(() -> {
                begun.complete(null);
                ended.join();
            });
        }
        try {
            CompletableFuture.anyOf(CompletableFuture.allOf(waiting.toArray(CompletableFuture<?>[]::new)), stopped)
                    .orTimeout(DefaultTimeouts.forWait().toNanos(), TimeUnit.NANOSECONDS)
                    .join();
        } catch (CompletionException e) {
            end();
            throw new IllegalStateException(
                    "the node cannot be paused, because it is stopping or one of its threads is blocked", e);
        }
    }

    void end() {
        ended.complete(null);
    }
}
