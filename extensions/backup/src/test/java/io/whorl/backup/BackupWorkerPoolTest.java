package io.whorl.backup;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BackupWorkerPoolTest {
    private static final int TASKS = 64;

    @Test
    void starts_no_task_after_a_failure_although_an_earlier_task_is_still_running() {
        AtomicInteger failures = new AtomicInteger();
        CompletableFuture<Thread> failedWorker = new CompletableFuture<>();
        List<Callable<Void>> tasks = new ArrayList<>();
        tasks.add(() -> {
            Thread worker = failedWorker.get();
            await("a worker that waits for its next task").until(() -> worker.getState() == Thread.State.WAITING);
            return null;
        });
        while (tasks.size() < TASKS) {
            tasks.add(() -> {
                failures.incrementAndGet();
                failedWorker.complete(Thread.currentThread());
                throw new IOException("the disk is full");
            });
        }

        try (BackupWorkerPool pool = BackupWorkerPool.withMaxThreads("test")) {
            assertThatThrownBy(() -> pool.run(tasks)).hasMessage("the disk is full");
        }

        assertThat(failures).as("at most one on each of the other workers").hasValueBetween(1, 3);
    }
}
