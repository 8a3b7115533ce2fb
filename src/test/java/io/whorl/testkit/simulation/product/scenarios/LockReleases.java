package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Lock;
import io.whorl.api.Locks;
import io.whorl.api.WhorlException;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.Kernel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that a lock is released when its owner closes it, and when {@code acquire} fails or is interrupted. Each call
 * takes a lock of its own, whose lease outlasts the run, so only a release can free it.
 */
final class LockReleases {
    private static final Duration LEASE = Duration.ofDays(1);

    /** A release is retried for a minute. It must succeed if the cluster has been healthy for the last third of that. */
    private static final long MAX_FAULTY_NANOS = 40 * Kernel.SECOND;

    /** Mean times from the call of {@code acquire}. For each latency of the network, one of them often hits the write. */
    static final List<Long> DISTURBANCE_NANOS = List.of(5 * Kernel.MILLI, 25 * Kernel.MILLI, 100 * Kernel.MILLI);

    private final World world;
    private final List<BegunRelease> releases = new ArrayList<>();
    private int keys;

    /** @param begunBefore a time before the release began */
    private record BegunRelease(String key, SimulatedPlatform process, long begunBefore, String cause) {}

    LockReleases(World world) {
        this.world = world;
    }

    void acquireAndRelease(Caller caller, Locks locks) {
        String key = "once-" + keys++;
        long calledAt = world.now();
        try {
            acquire(caller, locks, key).close();
            releases.add(new BegunRelease(key, caller.platform(), calledAt, "it was closed"));
        } catch (WhorlException e) {
            releases.add(new BegunRelease(key, caller.platform(), calledAt, "acquire threw " + e));
            throw e;
        }
    }

    private Lock acquire(Caller caller, Locks locks, String key) {
        CompletableFuture<Void> returned = new CompletableFuture<>();
        if (caller.random().chance(0.3)) {
            Thread thread = Thread.currentThread();
            long delay = caller.random().exponential(caller.random().pick(DISTURBANCE_NANOS));
            world.spawn(caller.platform(), "interrupter", () -> {
                if (!caller.platform().await(returned, delay)) {
                    thread.interrupt();
                }
            });
        }
        try {
            return locks.acquire(key, LEASE, Duration.ZERO);
        } finally {
            returned.complete(null);
            Thread.interrupted();
        }
    }

    /** Checks the locks whose process has lived to retry the release after the faults. */
    void check(Locks locks, long healedAt) throws InterruptedException {
        for (BegunRelease release : releases) {
            boolean mustBeFree = release.process().isAlive() && healedAt - release.begunBefore() < MAX_FAULTY_NANOS;
            if (mustBeFree && !world.holdsWithin(Duration.ofSeconds(20), () -> !locks.isLocked(release.key()))) {
                world.fail(
                        Checker.UNSAFE_LOCK, "lock " + release.key() + " is still taken, although " + release.cause());
            }
        }
    }
}
