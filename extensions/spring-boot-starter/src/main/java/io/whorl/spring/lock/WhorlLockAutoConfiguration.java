package io.whorl.spring.lock;

import io.whorl.Whorl;
import io.whorl.shedlock.WhorlLockProvider;
import io.whorl.spring.WhorlAutoConfiguration;
import java.time.Duration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Provides ShedLock's {@code LockProvider} and Spring Integration's {@code LockRegistry}, if the library is present and the
 * application has no such bean. Both beans are lazy, so an application that does not use them gets no bucket.
 */
@AutoConfiguration(after = WhorlAutoConfiguration.class)
@ConditionalOnBean(Whorl.class)
public class WhorlLockAutoConfiguration {
    @Bean
    @Lazy(false)
    SchedulerShutdownOrder whorlSchedulerShutdownOrder(ConfigurableListableBeanFactory beans) {
        return new SchedulerShutdownOrder(beans);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({LockProvider.class, WhorlLockProvider.class})
    static class ShedLockConfiguration {

        @Bean
        @Lazy
        @ConditionalOnMissingBean(LockProvider.class)
        WhorlLockProvider whorlLockProvider(Whorl node) {
            return new WhorlLockProvider(node, "shedlock");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    static class LockRegistryConfiguration {
        private static final Duration LEASE = Duration.ofSeconds(30);

        @Bean
        @Lazy
        @ConditionalOnMissingBean(LockRegistry.class)
        WhorlLockRegistry whorlLockRegistry(Whorl node) {
            String bucket = node.locks("spring-locks").name();
            return new WhorlLockRegistry(bucket, () -> node.locks(bucket), LEASE);
        }
    }
}
