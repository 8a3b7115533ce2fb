package io.whorl.storage;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.StorageException;
import io.whorl.support.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class CloseGuardTest {
    @Test
    void rejects_callers_after_close() {
        CloseGuard guard = new CloseGuard("the thing");
        guard.exit(guard.enter());
        guard.close();

        assertThat(guard.tryEnter()).isNegative();
        assertThatThrownBy(guard::enter)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("the thing was closed");
    }

    @Test
    void close_waits_for_active_callers() throws Exception {
        CloseGuard guard = new CloseGuard("the thing");
        int activeStripe = guard.enter();
        ExecutorService threads = Executors.newSingleThreadExecutor();
        try {
            Future<?> close = threads.submit(guard::close);
            await().until(() -> {
                int stripe = guard.tryEnter();
                if (stripe >= 0) {
                    guard.exit(stripe);
                }
                return stripe < 0;
            });
            assertThat(close.isDone()).isFalse();

            guard.exit(activeStripe);
            close.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS);
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void no_caller_is_active_after_close_returns() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (int round = 0; round < 200; round++) {
                CloseGuard guard = new CloseGuard("the thing");
                AtomicBoolean freed = new AtomicBoolean();
                CountDownLatch running = new CountDownLatch(3);
                List<Future<Boolean>> users = new ArrayList<>();
                for (int user = 0; user < 3; user++) {
                    users.add(threads.submit(() -> useUntilClosed(guard, freed, running)));
                }
                running.await();
                guard.close();
                freed.set(true);
                for (Future<Boolean> user : users) {
                    assertThat(user.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS))
                            .as("used after it was freed")
                            .isFalse();
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void is_not_suspended_while_a_caller_is_active_or_the_condition_is_false() {
        CloseGuard guard = new CloseGuard("the thing");
        assertThat(guard.trySuspend(() -> false)).isFalse();

        guard.enter();

        assertThat(guard.trySuspend(() -> true)).isFalse();
        assertThat(CompletableFuture.supplyAsync(guard::tryEnterNow, task -> new Thread(task).start())
                        .join())
                .isNotNegative();
    }

    @Test
    void a_suspension_keeps_other_threads_out_until_it_ends() {
        CloseGuard guard = new CloseGuard("the thing");
        // The suspender is the polling thread.
        await().pollThread(Thread::new).until(() -> guard.trySuspend(() -> true));
        assertThat(guard.tryEnterNow()).isNegative();

        guard.resume();

        assertThat(guard.tryEnterNow()).isNotNegative();
    }

    private static boolean useUntilClosed(CloseGuard guard, AtomicBoolean freed, CountDownLatch running) {
        boolean usedFreed = false;
        for (int stripe = guard.tryEnter(); stripe >= 0; stripe = guard.tryEnter()) {
            usedFreed |= freed.get();
            running.countDown();
            usedFreed |= freed.get();
            guard.exit(stripe);
        }
        return usedFreed;
    }
}
