package io.whorl.core.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.meter.Meters;
import io.whorl.core.spi.LossConsent;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.testing.TestStorage;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MonitoredStorageTest {
    private static final byte[] KEY = {1};

    private final TestStorage disk = new TestStorage();
    private final List<StorageException> reported = new ArrayList<>();
    private final MonitoredStorage storage = new MonitoredStorage(disk, new Meters(), reported::add);

    @Test
    void nothing_is_written_after_an_io_error_even_if_it_was_caught() {
        disk.failure = new StorageException(StorageErrorType.IO, "cannot read");
        assertThatExceptionOfType(StorageException.class)
                .isThrownBy(() -> storage.get(Space.META, KEY))
                .withMessageContaining("cannot read");
        disk.failure = null;

        assertThatExceptionOfType(StorageException.class)
                .isThrownBy(() -> storage.apply(new WriteBatch().put(Space.META, KEY, KEY)))
                .withCause(reported.get(0));
        assertThat(disk.batches()).isZero();
    }

    @Test
    void writes_continue_after_a_full_disk() {
        disk.failure = new StorageException(StorageErrorType.FULL, "no space");
        assertThatExceptionOfType(StorageException.class)
                .isThrownBy(() -> storage.apply(new WriteBatch().put(Space.META, KEY, KEY)))
                .withMessageContaining("no space");
        disk.failure = null;

        storage.apply(new WriteBatch().put(Space.META, KEY, KEY));
        assertThat(disk.batches()).isEqualTo(1);
        assertThat(reported).hasSize(1);
    }

    @Test
    void the_engine_decides_whether_a_loss_needs_consent() {
        LossConsent consent = new LossConsent() {};
        StorageEngine engine = (StorageEngine) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StorageEngine.class},
                (proxy, method, arguments) ->
                        method.getName().equals("lossConsent") ? consent : method.invoke(disk, arguments));

        assertThat(new MonitoredStorage(engine, new Meters(), reported::add).lossConsent())
                .isSameAs(consent);
    }

    @Test
    void a_failed_sync_fails_its_caller_and_every_later_sync() {
        List<String> outcomes = new ArrayList<>();
        StorageEngine.SyncCallback callback = new StorageEngine.SyncCallback() {
            @Override
            public void onSuccess() {
                outcomes.add("synced");
            }

            @Override
            public void onFailure(StorageException failure) {
                outcomes.add("failed");
            }
        };
        disk.holdsSyncs = true;
        storage.sync(callback);

        disk.failSyncs();

        assertThat(outcomes).containsExactly("failed");
        assertThatThrownBy(() -> storage.sync(callback)).hasCause(reported.get(0));
    }

    @Test
    void a_failure_that_the_engine_finds_in_the_background_is_reported() {
        StorageException moved = new StorageException(StorageErrorType.IO, "the directory was moved");

        disk.failureListener.accept(moved);

        assertThat(reported).containsExactly(moved);
    }
}
