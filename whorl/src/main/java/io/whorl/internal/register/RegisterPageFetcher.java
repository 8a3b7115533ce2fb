package io.whorl.internal.register;

import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.register.RegisterPage;
import io.whorl.core.register.RegisterPage.ScannedRegister;
import io.whorl.core.register.RegisterRange;
import io.whorl.core.request.Gateway;
import io.whorl.internal.handle.ScanToken.RegisterScanPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Fetches one page of a scan of registers. It reads the partitions in order until the page is full, and doubles the
 * number of concurrent requests as long as the partitions are small. Its steps run one at a time, on whichever thread
 * delivers a response.
 */
final class RegisterPageFetcher {
    private static final int MAX_CONCURRENT_PARTITIONS = 16;

    /** A page is full at this many bytes of keys and values, however few registers it has. */
    private static final long MAX_PAGE_BYTES = 4 << 20;

    private final RegisterScanHandle<?, ?> scan;
    private final int limit;
    private final boolean withValues;
    private final Gateway gateway;
    private final Callback<RawRegisterPage> callback;
    private final long deadline;
    private final long halfTime;
    private final List<ScannedRegister> registers = new ArrayList<>();
    private long bytes;

    /** A page that has not been decoded. {@code next} is empty on the last page. */
    record RawRegisterPage(List<ScannedRegister> registers, Optional<RegisterScanPosition> next) {}

    RegisterPageFetcher(
            RegisterScanHandle<?, ?> scan,
            int limit,
            boolean withValues,
            Gateway gateway,
            Callback<RawRegisterPage> callback) {
        this.scan = scan;
        this.limit = limit;
        this.withValues = withValues;
        this.gateway = gateway;
        this.callback = callback;
        this.deadline = scan.ops().requests().platform().nanoTime() + scan.ops().timeoutNanos();
        this.halfTime = deadline - scan.ops().timeoutNanos() / 2;
    }

    void begin() {
        continueAt(scan.position(), 1, false);
    }

    private void continueAt(RegisterScanPosition position, int concurrency, boolean isFull) {
        if (position.partition() >= scan.endPartition()) {
            callback.onSuccess(new RawRegisterPage(registers, Optional.empty()));
        } else if (isFull) {
            callback.onSuccess(new RawRegisterPage(registers, Optional.of(position)));
        } else {
            new RegisterRound(position, Math.min(concurrency, scan.endPartition() - position.partition())).send();
        }
    }

    /** If time is running out, a short page is better than a timeout. */
    private boolean isFullOrLate() {
        return registers.size() == limit
                || bytes >= MAX_PAGE_BYTES
                || halfTime - scan.ops().requests().platform().nanoTime() < 0;
    }

    /** One round of concurrent requests to consecutive partitions. */
    private final class RegisterRound {
        private final RegisterScanPosition start;
        private final AtomicReferenceArray<RegisterPage> responses;
        private final AtomicReference<Failure> failure = new AtomicReference<>();
        private final AtomicInteger pending;

        RegisterRound(RegisterScanPosition start, int count) {
            this.start = start;
            this.responses = new AtomicReferenceArray<>(count);
            this.pending = new AtomicInteger(count);
        }

        void send() {
            int maxKeys = limit - registers.size();
            for (int i = 0; i < responses.length(); i++) {
                request(
                        i,
                        new RegisterRange(
                                scan.keyPrefix(), i == 0 ? start.lastKey() : new byte[0], maxKeys, withValues));
            }
        }

        private void request(int index, RegisterRange range) {
            scan.ops()
                    .withTimeout(Math.max(
                            1, deadline - scan.ops().requests().platform().nanoTime()))
                    .scanSender(start.partition() + index, range)
                    .send(gateway, new Callback<>() {
                        @Override
                        public void onSuccess(RegisterPage response) {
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
                            return callback.isAwaited();
                        }
                    });
        }

        private void onCompletion() {
            if (pending.decrementAndGet() > 0) {
                return;
            }
            if (failure.get() != null) {
                callback.onFailure(failure.get());
            } else {
                mergeResponses();
            }
        }

        private void mergeResponses() {
            for (int i = 0; i < responses.length(); i++) {
                byte[] upTo = addToPage(responses.get(i));
                if (upTo != null) {
                    continueAt(new RegisterScanPosition(start.partition() + i, upTo), 1, isFullOrLate());
                    return;
                }
            }
            continueAt(
                    new RegisterScanPosition(start.partition() + responses.length(), new byte[0]),
                    Math.min(MAX_CONCURRENT_PARTITIONS, 2 * responses.length()),
                    isFullOrLate());
        }

        /** Returns the last key of the partition that the page covers, or null if it covers the whole partition. */
        private byte[] addToPage(RegisterPage response) {
            for (ScannedRegister register : response.registers()) {
                registers.add(register);
                bytes += register.key().length + (withValues ? register.value().length : 0);
                if (registers.size() == limit || bytes >= MAX_PAGE_BYTES) {
                    return register.key();
                }
            }
            return response.upTo();
        }
    }
}
