package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.spi.StorageEngine.SyncCallback;
import io.whorl.core.spi.StorageException;
import io.whorl.support.Waits;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A sync completion that records its successes and failures. */
public final class CountingCompletion implements SyncCallback {

    private final AtomicInteger successes = new AtomicInteger();
    private final List<StorageException> failures = new CopyOnWriteArrayList<>();
    private final CountDownLatch done = new CountDownLatch(1);
    private final Runnable onSuccess;

    /** Creates a completion that only records outcomes. */
    public CountingCompletion() {
        this(() -> {});
    }

    /** Creates a completion that also runs an action on success. */
    public CountingCompletion(Runnable onSuccess) {
        this.onSuccess = onSuccess;
    }

    @Override
    public void onSuccess() {
        successes.incrementAndGet();
        onSuccess.run();
        done.countDown();
    }

    @Override
    public void onFailure(StorageException failure) {
        failures.add(failure);
        done.countDown();
    }

    /** Waits for the first outcome, and fails the test after one minute. */
    public void awaitOutcome() throws InterruptedException {
        assertThat(done.await(Waits.LIMIT_SECONDS, TimeUnit.SECONDS))
                .as("the sync completed")
                .isTrue();
    }

    /** Returns the number of successes. */
    public int successes() {
        return successes.get();
    }

    /** Returns the recorded failures. */
    public List<StorageException> failures() {
        return failures;
    }
}
