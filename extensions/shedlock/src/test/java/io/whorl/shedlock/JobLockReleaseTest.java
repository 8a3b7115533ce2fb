package io.whorl.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.NodeClosedException;
import io.whorl.api.QuorumUnavailableException;
import io.whorl.api.RequestInterruptedException;
import io.whorl.api.WhorlException;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests on virtual time that the lock of a job ends with the job, and no earlier. */
class JobLockReleaseTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private World world;
    private SimulatedCluster cluster;

    private void run(World.Task script) {
        VirtualTime.run(started -> {
            world = started;
            cluster = world.cluster("jobs")
                    .options(config -> config.with(NodeOptions.PARTITIONS, 2))
                    .start();
            cluster.node(0).locks("shedlock");
            cluster.awaitReady();
            script.run();
        });
    }

    private Optional<SimpleLock> lock(int node, String name) {
        return lock(node, name, Duration.ZERO);
    }

    private Optional<SimpleLock> lock(int node, String name, Duration atLeast) {
        return new WhorlLockProvider(cluster.node(node), "shedlock")
                .lock(new LockConfiguration(Instant.EPOCH, name, Duration.ofHours(12), atLeast));
    }

    private void isolateFirstNode() {
        cluster.network().cut(cluster.hosts().subList(0, 1), cluster.hosts().subList(1, 3));
    }

    @Test
    void an_interrupt_at_any_moment_leaves_no_lock_behind() {
        run(() -> {
            lock(0, "job").orElseThrow().unlock();
            long startedAt = world.now();
            lock(0, "job").orElseThrow().unlock();
            Duration step = Duration.ofNanos(world.now() - startedAt).dividedBy(20);
            List<WhorlException> failures = new ArrayList<>();

            for (int steps = 1; steps <= 20; steps++) {
                CompletableFuture<Thread> thread = new CompletableFuture<>();
                world.spawn(cluster.platform(0), "job", () -> {
                    thread.complete(Thread.currentThread());
                    try {
                        lock(0, "job").orElseThrow().unlock();
                    } catch (RequestInterruptedException e) {
                        failures.add(e);
                    }
                });
                world.sleep(step.multipliedBy(steps));
                thread.thenAccept(Thread::interrupt);
                world.sleep(SECOND);

                lock(1, "job").orElseThrow().unlock();
            }
            assertThat(failures).isNotEmpty();
        });
    }

    @Test
    void a_closing_node_lets_jobs_unlock_and_leaves_the_lock_of_a_job_that_runs_on() {
        run(() -> {
            SimpleLock ending = lock(0, "ending").orElseThrow();
            SimpleLock hourly = lock(0, "hourly", Duration.ofHours(1)).orElseThrow();
            SimpleLock running = lock(0, "running").orElseThrow();
            CompletableFuture<Void> closed = world.spawn("close", cluster.node(0)::close);

            world.sleep(SECOND.multipliedBy(3));
            ending.unlock();
            hourly.unlock();
            world.await("the node has closed", closed::isDone);

            assertThatThrownBy(running::unlock).isInstanceOf(NodeClosedException.class);
            assertThat(lock(1, "ending")).isPresent();
            assertThat(lock(1, "hourly")).isEmpty();
            assertThat(lock(1, "running")).isEmpty();
        });
    }

    @Test
    void an_extension_outlasts_a_short_outage() {
        run(() -> {
            SimpleLock held = lock(0, "job")
                    .orElseThrow()
                    .extend(SECOND.multipliedBy(15), Duration.ZERO)
                    .orElseThrow();
            isolateFirstNode();
            world.sleep(SECOND.multipliedBy(8));
            world.kernel().after(SECOND.multipliedBy(2).toNanos(), cluster.network()::heal);

            assertThat(held.extend(Duration.ofMinutes(1), Duration.ZERO)).isPresent();

            world.sleep(SECOND.multipliedBy(30));
            assertThat(lock(1, "job")).isEmpty();
        });
    }

    @Test
    void an_extension_fails_once_the_lock_has_ended() {
        run(() -> {
            SimpleLock held = lock(0, "job")
                    .orElseThrow()
                    .extend(SECOND.multipliedBy(30), Duration.ZERO)
                    .orElseThrow();
            isolateFirstNode();

            assertThatThrownBy(() -> held.extend(Duration.ofHours(1), Duration.ZERO))
                    .isInstanceOf(QuorumUnavailableException.class);

            world.sleep(SECOND);
            assertThat(lock(1, "job")).isPresent();
        });
    }

    @Test
    void an_unlock_ends_an_extension_that_is_retrying() {
        run(() -> {
            SimpleLock held = lock(0, "job", Duration.ofMinutes(1)).orElseThrow();
            isolateFirstNode();
            world.spawn(
                    "extend",
                    () -> assertThat(held.extend(Duration.ofHours(1), Duration.ZERO))
                            .isEmpty());
            world.sleep(SECOND.multipliedBy(8));
            world.spawn("unlock", held::unlock);
            cluster.network().heal();
            world.sleep(Duration.ofMinutes(1));

            assertThat(lock(1, "job")).isPresent();
        });
    }

    @Test
    void an_unlock_outlasts_a_short_outage() {
        run(() -> {
            SimpleLock held = lock(0, "job").orElseThrow();
            isolateFirstNode();
            CompletableFuture<Void> unlocked = world.spawn("unlock", held::unlock);
            world.sleep(SECOND.multipliedBy(8));
            cluster.network().heal();
            world.await("the unlock has returned", unlocked::isDone);

            assertThat(lock(1, "job")).isPresent();
        });
    }

    @Test
    @Tag("slow")
    void an_unlock_that_has_failed_takes_effect_after_a_long_outage() {
        run(() -> {
            SimpleLock held = lock(0, "job").orElseThrow();
            isolateFirstNode();
            assertThatThrownBy(held::unlock).isInstanceOf(QuorumUnavailableException.class);
            world.sleep(Duration.ofMinutes(2));
            cluster.network().heal();
            world.sleep(SECOND.multipliedBy(30));

            assertThat(lock(1, "job")).isPresent();
        });
    }
}
