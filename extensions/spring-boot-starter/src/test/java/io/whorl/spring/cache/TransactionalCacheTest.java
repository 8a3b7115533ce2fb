package io.whorl.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whorl.spring.WhorlAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the example of docs/using/spring-boot.md, "Database transactions". */
class TransactionalCacheTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(WhorlAutoConfiguration.class, WhorlCacheAutoConfiguration.class))
            .withUserConfiguration(TransactionalCaching.class);

    @EnableCaching
    static class TransactionalCaching {
        @Bean
        static BeanPostProcessor transactionAwareCaches() {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return bean instanceof WhorlCaches caches ? new TransactionAwareCacheManagerProxy(caches) : bean;
                }
            };
        }
    }

    @Test
    void a_put_takes_effect_only_if_its_transaction_commits() {
        application.run(context -> {
            Cache prices = context.getBean(CacheManager.class).getCache("prices");
            TransactionTemplate transactions = new TransactionTemplate(new PseudoTransactionManager());
            transactions.executeWithoutResult(transaction -> prices.put("book", 10));
            transactions.executeWithoutResult(transaction -> {
                prices.put("book", 12);
                transaction.setRollbackOnly();
            });
            assertThat(prices.get("book", Integer.class)).isEqualTo(10);
        });
    }

    @Test
    void the_wrapped_caches_keep_their_meters() {
        application.run(context -> {
            MeterRegistry registry = new SimpleMeterRegistry();
            context.getBean("whorlCacheMetrics", MeterBinder.class).bindTo(registry);
            context.getBean(CacheManager.class).getCache("prices").put("book", 10);
            assertThat(registry.get("cache.puts").functionCounter().count()).isEqualTo(1);
        });
    }
}
