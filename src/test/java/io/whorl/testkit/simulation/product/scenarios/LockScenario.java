package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Lock;
import io.whorl.api.LockHeldException;
import io.whorl.api.Locks;
import io.whorl.api.WhorlException;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.Callers;
import io.whorl.testkit.simulation.product.Callers.Placement;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.product.scenarios.LockHistory.AcquireCall;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets callers on nodes and clients compete for locks, while they crash, pause and are cut off; {@link LockHistory} has
 * the rules. After the faults, no lock may stay taken without a living owner, and every waiter must get its turn.
 */
public final class LockScenario implements Scenario {
    private static final String BUCKET = "jobs";
    private static final int CONTENDERS = 4;
    private static final Duration MEAN_PAUSE = Duration.ofMillis(200);
    private static final Duration BACK_OFF = Duration.ofSeconds(1);
    private static final Duration MAX_LEASE = Duration.ofSeconds(3);
    private static final List<Duration> LEASES = List.of(Duration.ofMillis(400), Duration.ofSeconds(1), MAX_LEASE);
    private static final List<Duration> WAITS = List.of(Duration.ZERO, Duration.ofSeconds(1), Duration.ofSeconds(5));
    private static final long MEAN_WORK_NANOS = 300 * Kernel.MILLI;
    private static final long WORK_STEP_NANOS = 50 * Kernel.MILLI;

    /** Longer than any pause of a process. */
    private static final Duration MAX_NOTICE = Duration.ofMinutes(5);

    @Override
    public void run(World world) throws InterruptedException {
        SimulatedCluster cluster = world.startCluster();
        cluster.anyNode().locks(BUCKET);
        cluster.settle();
        LockHistory leader = new LockHistory(world, "leader");
        LockHistory revocable = new LockHistory(world, "revocable");
        LockReleases releases = new LockReleases(world);
        Callers contenders = Callers.start(world, cluster, "contender", CONTENDERS, Placement.ANYWHERE, caller -> {
            Locks locks = caller.whorl().locks(BUCKET);
            caller.repeat(MEAN_PAUSE, BACK_OFF, () -> {
                switch (caller.random().below(12)) {
                    case 0 -> revocable.forceRelease(locks);
                    case 1, 2 -> compete(world, caller, locks, revocable);
                    case 3, 4, 5, 6 -> releases.acquireAndRelease(caller, locks);
                    default -> compete(world, caller, locks, leader);
                }
            });
        });

        world.injectFaults();
        long healedAt = world.now();
        contenders.stop();
        cluster.settle();

        releases.check(cluster.anyNode().locks(BUCKET), healedAt);
        checkLeasesExpire(world, cluster, List.of(leader, revocable));
        checkWaitersTakeTurns(world, cluster, leader);
    }

    private static void compete(World world, Caller caller, Locks locks, LockHistory history)
            throws InterruptedException {
        SplitMixRandom random = caller.random();
        Duration lease = random.pick(LEASES);
        if (lease.compareTo(MAX_LEASE) < 0 && random.chance(0.15)) {
            pauseSoon(world, caller, lease.multipliedBy(2));
        }
        Lock lock;
        try {
            lock = acquire(caller, locks, history, lease, random.pick(WAITS));
        } catch (LockHeldException e) {
            return; // a correct answer, so the call counts as successful
        }
        work(world, caller, history, lock, random.exponential(MEAN_WORK_NANOS));
    }

    /** Pauses the caller's process, as a garbage collection does. Random faults seldom hit the owner of a lock. */
    private static void pauseSoon(World world, Caller caller, Duration pause) {
        long delay = caller.random().exponential(caller.random().pick(LockReleases.DISTURBANCE_NANOS));
        world.kernel().after(delay, () -> caller.platform().host().pauseUntil(world.now() + pause.toNanos()));
    }

    private static Lock acquire(Caller caller, Locks locks, LockHistory history, Duration lease, Duration wait) {
        AcquireCall call = history.onCalled(caller.platform());
        try {
            Lock lock = locks.acquire(history.key(), lease, wait);
            history.onAcquired(call, lock);
            return lock;
        } catch (WhorlException e) {
            history.onFailed(call);
            throw e;
        }
    }

    /** Keeps the lock for the given time or until it is lost, and closes it. */
    private static void work(World world, Caller caller, LockHistory history, Lock lock, long nanos)
            throws InterruptedException {
        CompletableFuture<Void> lost = lock.lost().toCompletableFuture();
        for (long worked = 0; worked < nanos && !lost.isDone(); worked += WORK_STEP_NANOS) {
            caller.platform().sleep(WORK_STEP_NANOS);
            history.checkExclusion();
            // A late response to a renewal can show that the lock was never free.
            if (!world.holdsWithin(MAX_NOTICE, () -> lock.isHeld() != lost.isDone())) {
                world.fail(Checker.UNSAFE_LOCK, "isHeld() and lost() of " + lock + " disagree");
            }
        }
        history.onClosing(lock);
        lock.close();
    }

    /** A new client has never seen the locks, so only the ages that the replicas report can show that they are free. */
    private static void checkLeasesExpire(World world, SimulatedCluster cluster, List<LockHistory> histories)
            throws InterruptedException {
        // A replica that missed the last renewal counts the lease from the read that repairs it.
        histories.forEach(history -> cluster.anyNode().locks(BUCKET).isLocked(history.key()));
        world.sleep(MAX_LEASE.plusSeconds(1));
        Locks locks = world.home().connect(cluster).locks(BUCKET);
        for (LockHistory history : histories) {
            if (locks.isLocked(history.key())) {
                world.fail(Checker.UNSAFE_LOCK, "lock " + history.key() + " is still taken, but has no owner");
            }
        }
    }

    /** Each caller asks for the lock again as soon as it has closed it, so it starves the others unless it queues. */
    private static void checkWaitersTakeTurns(World world, SimulatedCluster cluster, LockHistory history)
            throws InterruptedException {
        history.onFaultsEnded();
        Callers waiters = Callers.start(world, cluster, "waiter", CONTENDERS, Placement.ANYWHERE, caller -> {
            Locks locks = caller.whorl().locks(BUCKET);
            while (!caller.isStopping()) {
                try {
                    Lock lock = acquire(caller, locks, history, MAX_LEASE, Duration.ofSeconds(30));
                    work(world, caller, history, lock, 2 * MEAN_WORK_NANOS);
                } catch (WhorlException e) {
                    world.fail(Checker.UNAVAILABLE, "a waiter did not get its turn in a healthy cluster: " + e);
                }
            }
        });
        world.sleep(Duration.ofSeconds(5));
        waiters.stop();
    }
}
