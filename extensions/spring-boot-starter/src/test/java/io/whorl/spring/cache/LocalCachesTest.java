package io.whorl.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.spring.WhorlAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;

class LocalCachesTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SslAutoConfiguration.class, WhorlAutoConfiguration.class, WhorlCacheAutoConfiguration.class))
            .withUserConfiguration(CachingApplication.class)
            .withPropertyValues("whorl.cache.local=true");

    @EnableCaching
    static class CachingApplication {}

    @Test
    void a_local_cache_stores_and_evicts_in_its_zone() {
        application.withPropertyValues("whorl.zone=a").run(context -> {
            Cache cache = context.getBean(CacheManager.class).getCache("users");
            cache.put("alice", "cached");
            assertThat(cache.get("alice", String.class)).isEqualTo("cached");
            assertThat(cache.evictIfPresent("alice")).isTrue();
            assertThat(cache.get("alice")).isNull();
        });
    }

    @Test
    void an_application_with_local_caches_does_not_start_without_a_zone() {
        application.run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("whorl.cache.local is true, but this node has no zone"));
    }
}
