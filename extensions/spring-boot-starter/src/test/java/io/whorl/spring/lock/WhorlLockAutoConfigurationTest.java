package io.whorl.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.shedlock.WhorlLockProvider;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

class WhorlLockAutoConfigurationTest {
    private static TestCluster cluster;

    private final ApplicationContextRunner withoutNode =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(WhorlLockAutoConfiguration.class));
    private final ApplicationContextRunner withNode =
            withoutNode.withBean(Whorl.class, () -> cluster.node(0), bean -> bean.setDestroyMethodName(""));

    @BeforeAll
    static void start() {
        cluster =
                TestCluster.builder(1).partitions(4).requestTimeout(Waits.LIMIT).start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void provides_both_beans_and_creates_their_buckets_only_when_they_are_used() {
        withNode.run(context -> {
            assertThat(cluster.node(0).buckets()).isEmpty();
            assertThat(context.getBean(LockProvider.class)).isInstanceOf(WhorlLockProvider.class);
            assertThat(context.getBean(LockRegistry.class)).isInstanceOf(WhorlLockRegistry.class);
            assertThat(cluster.node(0).buckets()).containsOnlyKeys("shedlock", "spring-locks");
        });
    }

    @Test
    void leaves_the_beans_of_the_application_alone() {
        withNode.withBean(LockProvider.class, () -> configuration -> Optional.empty())
                .withBean(DefaultLockRegistry.class, DefaultLockRegistry::new)
                .run(context -> assertThat(context)
                        .doesNotHaveBean(WhorlLockProvider.class)
                        .doesNotHaveBean(WhorlLockRegistry.class));
    }

    @Test
    void provides_nothing_without_the_libraries_or_without_a_node() {
        withNode.withClassLoader(new FilteredClassLoader(LockProvider.class, LockRegistry.class))
                .run(context ->
                        assertThat(context).doesNotHaveBean("whorlLockProvider").doesNotHaveBean("whorlLockRegistry"));
        withoutNode.run(context -> assertThat(context).doesNotHaveBean(LockProvider.class));
    }

    @Test
    void destroys_a_scheduler_before_the_node_although_it_was_created_first() {
        List<String> destroyed = new ArrayList<>();
        DestructionAwareBeanPostProcessor recorder = (bean, name) -> destroyed.add(name);

        withoutNode
                .withInitializer(context -> context.getBeanFactory().addBeanPostProcessor(recorder))
                .withBean("scheduler", ThreadPoolTaskScheduler.class, ThreadPoolTaskScheduler::new)
                .withBean("node", Whorl.class, () -> cluster.node(0), bean -> bean.setDestroyMethodName(""))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(destroyed).containsSubsequence("scheduler", "node");
    }
}
