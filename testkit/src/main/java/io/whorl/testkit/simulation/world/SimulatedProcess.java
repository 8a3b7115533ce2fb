package io.whorl.testkit.simulation.world;

/**
 * One process of a simulated node or application, from its start until it crashes or closes. Its scheduled tasks wait while the host
 * is paused, and are dropped once the process has ended.
 */
public final class SimulatedProcess {
    private final Kernel kernel;
    private final SimulatedHost host;
    private final long startedAt;
    private boolean alive = true;
    private long lastFullDiskAt = -1;
    private boolean hadError;
    private boolean hadReadOrBatchError;

    SimulatedProcess(Kernel kernel, SimulatedHost host) {
        this.kernel = kernel;
        this.host = host;
        this.startedAt = kernel.now();
    }

    public SimulatedHost host() {
        return host;
    }

    /** Returns the time since the process started. */
    public long age() {
        return kernel.now() - startedAt;
    }

    /** Returns the time of the host's monotonic clock. */
    public long nanoTime() {
        return host.clock().nanoTime();
    }

    /** Returns the time of the host's wall clock. */
    public long wallMillis() {
        return host.clock().wallMillis();
    }

    /** Returns the simulated time that passes while the host's monotonic clock advances by {@code nanos}. */
    public long realNanos(long nanos) {
        return host.clock().realNanos(nanos);
    }

    public boolean isAlive() {
        return alive;
    }

    void end() {
        alive = false;
    }

    /** Records that the disk was too full for a batch. */
    void onFullDisk() {
        lastFullDiskAt = kernel.now();
        kernel.probes().hit(Probe.FULL_DISK_REFUSED);
    }

    public boolean hadFullDisk() {
        return hadFullDiskSince(startedAt);
    }

    /** Returns true if the disk has refused a batch at the given time or later. */
    public boolean hadFullDiskSince(long instant) {
        return lastFullDiskAt >= instant;
    }

    /**
     * Records that the storage engine failed, after which the node must stop itself.
     *
     * @param inReadOrBatch true if a read or a batch failed, which its caller sees immediately; false if a sync failed
     */
    public void onDiskError(boolean inReadOrBatch) {
        hadReadOrBatchError |= inReadOrBatch;
        if (!hadError) {
            hadError = true;
            host.onDiskError(this);
        }
    }

    public boolean hadDiskError() {
        return hadError;
    }

    /** Returns true if a read or a batch has failed, after which the node must not write. */
    public boolean hadReadOrBatchError() {
        return hadReadOrBatchError;
    }

    /** Runs a task after a delay, or later if the host is paused then. Drops the task if the process has ended. */
    public void after(long delayNanos, Runnable task) {
        kernel.after(delayNanos, () -> whenAwake(task));
    }

    /** Runs a task immediately, or when the current pause ends. Drops the task if the process has ended. */
    void whenAwake(Runnable task) {
        if (!alive) {
            return;
        }
        if (kernel.now() < host.pausedUntil()) {
            host.park(() -> whenAwake(task));
        } else {
            task.run();
        }
    }
}
