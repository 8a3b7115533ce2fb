package io.whorl.spring.lock;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.WhorlException;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/**
 * Runs a Spring Boot application with a daily job on three instances. The test fires the scheduled tasks and advances the
 * cluster's clock itself, so no result depends on real time.
 */
@Tag("slow")
class ScheduledJobTest {
    private static final int INSTANCES = 3;

    private final TestCluster cluster = TestCluster.builder(INSTANCES)
            .partitions(4)
            .requestTimeout(Waits.LIMIT)
            .start();
    private final Map<Integer, ConfigurableApplicationContext> instances = new TreeMap<>();

    /** The instance of each run of the job. */
    private final List<Integer> runs = new CopyOnWriteArrayList<>();

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(WhorlLockAutoConfiguration.class)
    @EnableScheduling
    @EnableSchedulerLock(defaultLockAtMostFor = "23h")
    static class ReportApplication {}

    static class DailyReport {
        private final Runnable work;

        DailyReport(Runnable work) {
            this.work = work;
        }

        @Scheduled(initialDelay = 1, fixedRate = 1, timeUnit = TimeUnit.DAYS)
        @SchedulerLock(name = "report", lockAtLeastFor = "12h")
        public void send() {
            work.run();
        }
    }

    @AfterEach
    void stopAll() {
        instances.values().forEach(ConfigurableApplicationContext::close);
        cluster.close();
    }

    @Test
    void a_job_runs_once_in_each_period_through_a_rolling_restart() {
        for (int index = 0; index < INSTANCES; index++) {
            startApplication(index);
        }
        fireOnAll();
        assertThat(runs).hasSize(1);

        for (int index = 0; index < INSTANCES; index++) {
            beginNextPeriod();
            fire(instances.get(index));
            instances.remove(index).close();
            cluster.stop(index);
            fireOnAll();
            assertThat(runs).as("the lock outlasts its instance").containsExactly(index);

            beginNextPeriod();
            fireOnAll();
            cluster.restart(index);
            startApplication(index);
            fireOnAll();
            assertThat(runs).as("the others run the job meanwhile").hasSize(1).doesNotContain(index);
        }
    }

    private void startApplication(int index) {
        instances.put(
                index,
                new SpringApplicationBuilder(ReportApplication.class)
                        .web(WebApplicationType.NONE)
                        .bannerMode(Banner.Mode.OFF)
                        .registerShutdownHook(false)
                        .initializers((GenericApplicationContext context) -> {
                            context.registerBean(
                                    Whorl.class, () -> cluster.node(index), bean -> bean.setDestroyMethodName(""));
                            context.registerBean(DailyReport.class, () -> new DailyReport(() -> runs.add(index)));
                        })
                        .run());
    }

    private void beginNextPeriod() {
        cluster.advance(Duration.ofDays(1));
        runs.clear();
    }

    private void fireOnAll() {
        instances.values().stream()
                .map(instance -> CompletableFuture.runAsync(() -> fire(instance), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Fires again if the lock's register was unavailable, as it can be for a moment after a restart. */
    private static void fire(ConfigurableApplicationContext instance) {
        Runnable job = instance.getBean(ScheduledTaskHolder.class)
                .getScheduledTasks()
                .iterator()
                .next()
                .getTask()
                .getRunnable();
        await("the job has run or was skipped")
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(WhorlException.class)
                .untilAsserted(job::run);
    }
}
