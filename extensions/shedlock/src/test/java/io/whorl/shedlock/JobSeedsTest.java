package io.whorl.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.support.TestSeeds;
import io.whorl.testkit.simulation.product.ProgressLoad;
import io.whorl.testkit.simulation.product.ProgressLoad.AppInstance;
import io.whorl.testkit.simulation.product.ProgressLoad.DistantPart;
import io.whorl.testkit.simulation.product.ProgressLoad.LoadLayout;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the provider in the simulator. All instances keep trying to run a busy job, each runs a job of its own, and a third job
 * is due on all of them at once. In each period, all clocks are set ahead or back.
 */
@Tag("slow")
class JobSeedsTest {
    private static final Duration AT_MOST = Duration.ofHours(1);
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final int PERIODS = 3;

    private final Set<String> runningJobs = new HashSet<>();
    private Duration work;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource(TestSeeds.SOURCE)
    void every_call_is_answered_and_jobs_run_one_at_a_time(long seed) {
        VirtualTime.run(seed, world -> runJobs(world, LoadLayout.draw(world)));
    }

    @Test
    void jobs_run_if_all_nodes_are_far_apart() {
        VirtualTime.run(world -> runJobs(world, new LoadLayout(3, 1, DistantPart.ALL_NODES, Duration.ofMillis(300))));
    }

    private void runJobs(World world, LoadLayout layout) throws InterruptedException {
        work = Duration.ofMillis(world.random("work").pick(List.of(1, 400)));
        Duration pause = Duration.ofMillis(world.random("pause").pick(List.of(100, 400)));
        ProgressLoad load = new ProgressLoad(world, layout, JobSeedsTest::provider);
        for (AppInstance instance : load.instances()) {
            load.repeat(instance, "busy", pause, () -> tryRun(instance, "busy", Duration.ZERO));
            load.repeat(instance, "own", Duration.ofSeconds(1), () -> requireRun(instance, "own-" + instance.index()));
        }
        for (int period = 0; period < PERIODS; period++) {
            AtomicInteger runs = new AtomicInteger();
            load.instances().stream()
                    .map(instance -> world.spawn(instance.platform(), "due", () -> {
                        runs.addAndGet(tryRun(instance, "due", PERIOD.dividedBy(2)) ? 1 : 0);
                    }))
                    .toList()
                    .forEach(world.home().platform()::join);
            assertThat(runs).as("the runs in one period").hasValue(1);
            load.shiftClocks(Duration.ofDays(world.random("clocks-" + period).pick(List.of(-2, 2))));
            world.sleep(PERIOD);
        }
        load.stopAfter(Duration.ZERO);

        requireRun(load.instances().get(0), "busy");
    }

    private static WhorlLockProvider provider(BucketOperations whorl) {
        return new WhorlLockProvider(whorl, "jobs");
    }

    private void requireRun(AppInstance instance, String job) throws InterruptedException {
        assertThat(tryRun(instance, job, Duration.ZERO))
                .as("the job '%s' is free", job)
                .isTrue();
    }

    /** Returns false if the job is locked. */
    private boolean tryRun(AppInstance instance, String job, Duration atLeast) throws InterruptedException {
        Optional<SimpleLock> lock =
                provider(instance.whorl()).lock(new LockConfiguration(Instant.EPOCH, job, AT_MOST, atLeast));
        if (lock.isPresent()) {
            assertThat(runningJobs.add(job)).as("the job '%s' runs alone", job).isTrue();
            instance.platform().sleep(work.toNanos());
            SimpleLock extended = lock.get().extend(AT_MOST, atLeast).orElseThrow();
            runningJobs.remove(job);
            extended.unlock();
        }
        return lock.isPresent();
    }
}
