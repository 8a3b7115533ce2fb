package io.whorl.spring.cache;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.ChangeRefusedException;
import io.whorl.api.Codec;
import io.whorl.api.RequestKind;
import io.whorl.spring.WhorlAutoConfiguration;
import io.whorl.spring.WhorlProperties;
import io.whorl.support.Waits;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;

class NearCacheSwitchTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SslAutoConfiguration.class, WhorlAutoConfiguration.class, WhorlCacheAutoConfiguration.class))
            .withUserConfiguration(CachingConfiguration.class);

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class CachingConfiguration {}

    private static void awaitHit(Whorl node, Cache cache, String expected) {
        await().until(() -> {
            long gets = node.metrics().requests(RequestKind.GET).total();
            assertThat(cache.get("book", String.class)).isEqualTo(expected);
            assertThat(((Cache.ValueWrapper) cache.retrieve("book").join()).get())
                    .isEqualTo(expected);
            return node.metrics().requests(RequestKind.GET).total() == gets;
        });
    }

    @Test
    void a_near_cache_serves_hits_and_follows_the_writes_of_this_and_other_instances() {
        application.withPropertyValues("whorl.cache.near.entries=100").run(context -> {
            Whorl node = context.getBean(Whorl.class);
            Cache prices = context.getBean(CacheManager.class).getCache("prices");
            prices.put("book", "10");
            awaitHit(node, prices, "10");
            prices.put("book", "11");
            awaitHit(node, prices, "11");

            prices.clear();
            assertThat(prices.get("book")).isNull();
            assertThat(prices.putIfAbsent("book", "12")).isNull();
            awaitHit(node, prices, "12");

            node.bucket("cache-prices", Codec.bytes(), Codec.bytes()).clear();
            await().until(() -> prices.get("book") == null);
        });
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {0, 100})
    void a_cache_whose_bucket_is_dropped_starts_empty_again(int nearEntries) {
        application
                .withPropertyValues("whorl.cache.near.entries=" + nearEntries)
                .run(context -> {
                    Whorl node = context.getBean(Whorl.class);
                    Cache prices = context.getBean(CacheManager.class).getCache("prices");
                    // Each read has a key of its own, because a near cache learns of the drop only a moment later.
                    List<Runnable> firstCalls = List.of(
                            () -> assertThat(prices.get("pen")).isNull(),
                            () -> assertThat(prices.retrieve("ink").join()).isNull(),
                            () -> prices.put("pen", "2"),
                            () -> assertThat(prices.putIfAbsent("pen", "2")).isNull(),
                            () -> prices.evict("pen"),
                            prices::clear);

                    for (Runnable firstCall : firstCalls) {
                        prices.put("book", "10");
                        node.dropBucket("cache-prices");
                        firstCall.run();
                        assertThat(node.buckets().get("cache-prices").maxBytes())
                                .isPresent();
                        assertThat(prices.get("book")).isNull();
                    }

                    if (nearEntries > 0) {
                        prices.put("book", "11");
                        awaitHit(node, prices, "11");
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"whorl.cache.near.entries=-1", "whorl.cache.near.at-most=0s"})
    void a_value_out_of_range_fails_the_start(String property) {
        application
                .withPropertyValues(property)
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining(property.split("=")[0]));
    }

    @Test
    @SuppressWarnings("unchecked")
    void a_near_cache_that_a_rolling_upgrade_prevents_is_started_by_a_later_call() {
        try (Whorl node = Whorl.builder().requestTimeout(Waits.LIMIT).start()) {
            Bucket<Object, byte[]> bucket = node.bucket("cache-pages", new CacheKeyCodec(), Codec.bytes());
            AtomicBoolean upgrading = new AtomicBoolean(true);
            Bucket<Object, byte[]> plain = (Bucket<Object, byte[]>) Proxy.newProxyInstance(
                    Bucket.class.getClassLoader(), new Class<?>[] {Bucket.class}, (proxy, method, arguments) -> {
                        if (upgrading.get() && method.getName().equals("cached")) {
                            throw new ChangeRefusedException("a member runs an older version");
                        }
                        return method.invoke(bucket, arguments);
                    });
            NearCacheSwitch near = new NearCacheSwitch(
                    new WhorlProperties.Near(10, Duration.ofMinutes(1)), Runnable::run, Duration.ZERO);

            near.attempt(plain);
            assertThat(near.choose(plain)).isSameAs(plain);
            upgrading.set(false);
            near.choose(plain);

            assertThat(near.choose(plain)).isNotSameAs(plain);
        }
    }
}
