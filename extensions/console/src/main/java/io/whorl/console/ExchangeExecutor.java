package io.whorl.console;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs the HTTP server's exchanges, and keeps stalled connections from occupying its threads.
 *
 * <p>The JDK's server reads a request and writes the response on the executor's thread, with blocking calls. Its
 * timeouts are off by default, and are system properties that would affect the application's own servers. So this class
 * interrupts a thread whose transfer takes too long, which closes the connection. It also ends the oldest transfer when
 * there are too many, so some threads are always left for complete requests.
 */
final class ExchangeExecutor implements Executor, AutoCloseable {
    static final Duration MAX_TRANSFER_TIME = Duration.ofSeconds(30);
    static final int MAX_TRANSFERS = 96;

    private static final int MAX_THREADS = 128;

    private final ThreadPoolExecutor threads;

    /** When each thread began to read its request or to write its response, the oldest first. */
    private final Map<Thread, Long> transfers = new LinkedHashMap<>();

    ExchangeExecutor(ThreadFactory factory) {
        threads = new ThreadPoolExecutor(
                MAX_THREADS, MAX_THREADS, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable exchange) {
        threads.execute(() -> {
            beginTransfer();
            try {
                exchange.run();
            } finally {
                endTransfer();
            }
        });
    }

    /** Runs the part of the current exchange that waits for the cluster, which has timeouts of its own. */
    <T> T betweenTransfers(Supplier<T> work) {
        endTransfer();
        try {
            return work.get();
        } finally {
            beginTransfer();
        }
    }

    /** Closes the connections whose transfer has reached {@link #MAX_TRANSFER_TIME} at the given time. */
    synchronized void closeOverdue(long nanoTime) {
        transfers.entrySet().removeIf(transfer -> {
            boolean overdue = nanoTime - transfer.getValue() >= MAX_TRANSFER_TIME.toNanos();
            if (overdue) {
                transfer.getKey().interrupt();
            }
            return overdue;
        });
    }

    private synchronized void beginTransfer() {
        if (transfers.size() == MAX_TRANSFERS) {
            Iterator<Thread> oldest = transfers.keySet().iterator();
            oldest.next().interrupt();
            oldest.remove();
        }
        transfers.put(Thread.currentThread(), System.nanoTime());
    }

    private synchronized void endTransfer() {
        if (transfers.remove(Thread.currentThread()) == null) {
            // The interrupt was meant for the transfer, and may have come too late for it.
            Thread.interrupted();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
