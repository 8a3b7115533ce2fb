package io.whorl.processes;

import static io.whorl.support.Waits.await;

import io.whorl.support.LoadPacer;
import io.whorl.support.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Performs a rolling restart of processes while callers on the other processes write and read. */
final class RollingRestartDriver implements AutoCloseable {
    private static final int CALLERS = 4;
    private static final int KEYS = 200;
    private static final int PROGRESS_REQUESTS = 300;

    /**
     * An update that loses a race gives up unless three times the duration of its slowest write remains. So a stall of
     * a quarter of this timeout can fail it.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(4);

    private final ProcessCluster cluster;
    private final List<List<ProcessCaller>> callersByNode = new ArrayList<>();

    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<ProcessCaller> callers = new ArrayList<>();

    private final LoadPacer pacer = new LoadPacer(Duration.ofMillis(50));

    RollingRestartDriver(ProcessCluster cluster) {
        this.cluster = cluster;
        cluster.setRequestTimeout(REQUEST_TIMEOUT);
    }

    /**
     * Sends sequential requests through one process. Like a real application, it stops before that process is shut
     * down.
     */
    private final class ProcessCaller extends Thread {
        private final ChildProcess process;
        private final int number;
        private final AtomicLong succeeded = new AtomicLong();
        private volatile boolean stopped;

        ProcessCaller(int number, ChildProcess process) {
            super("caller " + number);
            setDaemon(true);
            this.number = number;
            this.process = process;
        }

        @Override
        public void run() {
            for (int i = 0; !stopped; i++) {
                String key = "key-" + (i * CALLERS + number) % KEYS;
                String response = switch (i % 3) {
                    case 0 -> request("put", key, "value-" + i, "-");
                    case 1 -> request("fetch", key);
                    // One replica node coordinates an update, usually in another process.
                    default -> request("update", "updated-" + key, "value-" + i);
                };
                if (response.startsWith("ok")) {
                    succeeded.incrementAndGet();
                } else {
                    failures.add(getName() + ", request " + i + ": " + response);
                }
                pacer.afterRequest();
            }
        }

        private String request(String command, String... words) {
            try {
                return process.request(command, words)
                        .get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)
                        .orElse("the process has exited");
            } catch (Exception e) {
                return e.toString();
            }
        }
    }

    private List<ProcessCaller> startCallers(int node) {
        // A node stops waiting for its peers after some seconds, and a cold JVM's TLS handshakes can take longer.
        cluster.awaitConnected(node);
        List<ProcessCaller> nodeCallers = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
            nodeCallers.add(new ProcessCaller(i, cluster.serving(node).orElseThrow()));
        }
        nodeCallers.forEach(Thread::start);
        callers.addAll(nodeCallers);
        return nodeCallers;
    }

    private void stopCallers(List<ProcessCaller> toStop) throws InterruptedException {
        toStop.forEach(caller -> caller.stopped = true);
        for (ProcessCaller caller : toStop) {
            caller.join();
        }
        callers.removeAll(toStop);
    }

    private void awaitProgress() {
        pacer.hurry(PROGRESS_REQUESTS + 2L * callers.size());
        long target = succeeded() + PROGRESS_REQUESTS;
        await("requests that succeed").until(() -> !failures.isEmpty() || succeeded() >= target);
    }

    private long succeeded() {
        return callers.stream().mapToLong(caller -> caller.succeeded.get()).sum();
    }

    /** Starts all processes, and callers on each. */
    void start() throws IOException {
        for (int node = 0; node < cluster.size(); node++) {
            cluster.start(node);
        }
        for (int node = 0; node < cluster.size(); node++) {
            cluster.awaitServing(node);
            callersByNode.add(startCallers(node));
        }
        awaitProgress();
    }

    void restart(int node) throws IOException, InterruptedException {
        cluster.awaitNextMayStop(node);
        stopCallers(callersByNode.get(node));
        pacer.hurry(Long.MAX_VALUE);
        cluster.close(node);
        awaitProgress();
        cluster.start(node);
        cluster.awaitServing(node);
        callersByNode.set(node, startCallers(node));
        awaitProgress();
    }

    /** Stops the load and returns the failed requests. */
    List<String> stopAndGetFailures() throws InterruptedException {
        stopCallers(List.copyOf(callers));
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        callers.forEach(caller -> caller.stopped = true);
    }
}
