package io.whorl.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests on virtual time the instances of an application that are 300 ms apart. */
@Tag("slow")
class DistantJobsTest {
    private static final Duration AT_MOST = Duration.ofHours(1);

    private int runs;

    @Test
    void a_job_that_is_due_on_all_instances_runs_once_each_time() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.startCluster();
            cluster.node(0).locks("jobs");
            cluster.awaitReady();
            cluster.network()
                    .slow(
                            cluster.hosts(),
                            cluster.hosts(),
                            Duration.ofMillis(150).toNanos());

            for (int due = 1; due <= 4; due++) {
                cluster.hosts().stream()
                        .map(host ->
                                world.spawn(cluster.platform(host.index()), "job", () -> runJob(cluster, host.index())))
                        .toList()
                        .forEach(world.home().platform()::join);
                assertThat(runs).isEqualTo(due);
            }
        });
    }

    private void runJob(SimulatedCluster cluster, int node) throws InterruptedException {
        Optional<SimpleLock> lock = new WhorlLockProvider(cluster.node(node), "jobs")
                .lock(new LockConfiguration(Instant.now(), "report", AT_MOST, Duration.ZERO));
        if (lock.isPresent()) {
            runs++;
            cluster.platform(node).sleep(Duration.ofSeconds(3).toNanos());
            lock.get().extend(AT_MOST, Duration.ZERO).orElseThrow().unlock();
        }
    }
}
