package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Bucket;
import io.whorl.api.WhorlException;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Near caches that are read while their own process and others write. A read must see the handle's own writes, and all
 * writes that are older than {@code atMost}. A cache whose {@code atMost} never passes must end equal to the bucket.
 */
public final class NearCacheScenario implements Scenario {
    private static final long MEAN_READ_PAUSE_NANOS = 40 * Kernel.MILLI;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SHORT_AGE = Duration.ofSeconds(2);
    private static final Duration UNLIMITED_AGE = Duration.ofDays(365);

    /** Covers the drift of a clock, and its resolution. */
    private static final long AGE_TOLERANCE_NANOS = 5 * Kernel.MILLI;

    private World world;
    private FollowerWorkload workload;

    /** Creates the scenario for one run. */
    public NearCacheScenario() {}

    @Override
    public void run(World runWorld) throws InterruptedException {
        world = runWorld;
        workload = new FollowerWorkload(world);
        workload.run(this::follow);
    }

    private void follow(Caller caller) throws InterruptedException {
        Bucket<String, String> bucket = FollowerWorkload.open(caller.whorl(), FollowedValues.CODEC);
        int entries = caller.random().chance(0.2) ? 8 : 1_000;
        Duration atMost = caller.random().chance(0.25) ? SHORT_AGE : UNLIMITED_AGE;
        Bucket<String, String> cached = bucket.cached(entries, atMost);
        workload.register(caller, (key, state) -> differenceFrom(read(cached, key), state, atMost));
        if (caller.random().chance(0.5)) {
            world.spawn(caller.platform(), "cached-writer", () -> workload.keepWriting(caller, cached));
        }
        while (!caller.isStopping()) {
            if (workload.isFaulty()) {
                checkRead(cached, caller.random().pick(workload.keys()), atMost);
            }
            workload.pause(caller, MEAN_READ_PAUSE_NANOS);
        }
    }

    private static List<String> read(Bucket<String, String> cached, String key) {
        return FollowedValues.split(cached.timeout(READ_TIMEOUT).get(key).orElse(null));
    }

    private void checkRead(Bucket<String, String> cached, String key, Duration atMost) {
        long calledAt = world.now();
        List<String> state;
        try {
            state = read(cached, key);
        } catch (WhorlException e) {
            world.count(false);
            return;
        }
        world.count(true);
        workload.checkWritten("a near cache", key, state);
        if (workload.isStrict()) {
            long oldest = calledAt - atMost.toNanos() - AGE_TOLERANCE_NANOS;
            workload.writes()
                    .unseenBy(key, state, write -> write.acknowledgedAt < (write.handle == cached ? calledAt : oldest))
                    .ifPresent(write -> world.fail(
                            Checker.STALE_READ,
                            "a near cache with atMost " + atMost + " returned " + state + " for key " + key + " at "
                                    + calledAt + " ns, in spite of " + write));
        }
    }

    /** Only {@code atMost} ends a result that lacks a value because of a delete that every replica has lost since. */
    private Optional<String> differenceFrom(List<String> cached, List<String> stored, Duration atMost) {
        boolean matches = stored.containsAll(cached)
                && stored.stream()
                        .allMatch(value -> cached.contains(value)
                                || (atMost.equals(UNLIMITED_AGE)
                                        && workload.writes().isTargeted(value)));
        return matches ? Optional.empty() : Optional.of("has cached " + cached);
    }
}
