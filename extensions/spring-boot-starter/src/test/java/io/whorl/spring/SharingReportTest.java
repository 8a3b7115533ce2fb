package io.whorl.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.whorl.Whorl;
import io.whorl.spring.cache.WhorlCacheAutoConfiguration;
import io.whorl.spring.lock.WhorlLockAutoConfiguration;
import io.whorl.spring.session.WhorlSessionAutoConfiguration;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.session.MapSessionRepository;

class SharingReportTest {
    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    WhorlAutoConfiguration.class,
                    WhorlCacheAutoConfiguration.class,
                    WhorlSessionAutoConfiguration.class,
                    WhorlLockAutoConfiguration.class,
                    CacheAutoConfiguration.class));
    private final WebApplicationContextRunner caching = application.withUserConfiguration(ReportedCaching.class);

    @EnableCaching
    static class ReportedCaching {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            whorl.session.enabled=true               | Whorl shares: caches, HTTP sessions, ShedLock's locks
            whorl.session.enabled=false              | HTTP sessions (set whorl.session.enabled=true)
            whorl.cache.enabled=false                | does not share: caches (set whorl.cache.enabled=true)
            spring.cache.type=simple                 | caches (spring.cache.type is simple; set spring.cache.type=whorl)
            spring.cache.caffeine.spec=maximumSize=1 | spring.cache.caffeine; set whorl.cache.enabled=true)
            whorl.standalone=true                    | no other instance can reach it
            """)
    void names_the_property_that_decides(String property, String expected) {
        assertReports(caching.withPropertyValues(property), expected);
    }

    @Test
    void names_the_bean_of_another_provider_and_a_property_that_overrides_it() {
        WebApplicationContextRunner caffeine = caching.withBean(Caffeine.class, Caffeine::newBuilder);
        assertReports(caffeine, "cache.Caffeine; set whorl.cache.enabled=true");
        assertReports(caffeine.withPropertyValues("whorl.cache.enabled=true"), "Whorl shares: caches");
    }

    @Test
    void says_what_to_change_where_no_property_helps() {
        assertReports(application, "caches (add @EnableCaching)");
        assertReports(
                caching.withBean(ConcurrentMapCacheManager.class, () -> new ConcurrentMapCacheManager())
                        .withBean(MapSessionRepository.class, () -> new MapSessionRepository(new HashMap<>()))
                        .withPropertyValues("whorl.session.enabled=true", "whorl.cache.enabled=true"),
                "caches (remove the application's own CacheManager",
                "HTTP sessions (remove the application's own session repository)");
    }

    @Test
    void accepts_a_node_that_the_test_of_an_application_has_stubbed() {
        Whorl stub = (Whorl) Proxy.newProxyInstance(
                Whorl.class.getClassLoader(), new Class<?>[] {Whorl.class}, (proxy, method, arguments) -> null);

        new WebApplicationContextRunner()
                .run(context ->
                        assertThat(new SharingReport(stub, context).text()).startsWith("Whorl shares"));
    }

    private static void assertReports(WebApplicationContextRunner runner, String... expected) {
        runner.run(context ->
                assertThat(context.getBean(SharingReport.class).text()).contains(expected));
    }
}
