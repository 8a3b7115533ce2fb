package io.whorl.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Codec;
import io.whorl.spring.cache.WhorlCacheAutoConfiguration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.support.NullValue;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

class VerifyingObjectCodecTest {

    record User(String name) {}

    /** Returns a codec that reads every object back as the same thing. */
    private static Codec<Object> readingBack(Object copy) {
        return Codec.of(value -> new byte[] {1}, bytes -> copy);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class UntypedCaching {
        @Bean
        Codec<Object> whorlObjectCodec() {
            return readingBack(Map.of("name", "alice"));
        }
    }

    @Test
    void a_cache_with_a_codec_without_class_names_stores_maps_and_null_but_no_record() {
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(WhorlAutoConfiguration.class, WhorlCacheAutoConfiguration.class))
                .withUserConfiguration(UntypedCaching.class)
                .withPropertyValues("whorl.partitions=16", "whorl.request-timeout=30s")
                .run(context -> {
                    Cache cache = context.getBean(CacheManager.class).getCache("users");
                    cache.put("map", Map.of("name", "alice"));
                    cache.put("null", null);

                    assertThatThrownBy(() -> cache.put("record", new User("alice")))
                            .hasMessageContainingAll("back as a map", "default typing");
                    assertThat(cache.get("record")).isNull();
                    assertThat(cache.get("map").get()).isEqualTo(Map.of("name", "alice"));
                    assertThat(cache.get("null").get()).isNull();
                    assertThat(context.getBean(Codec.class)).isSameAs(context.getBean("whorlObjectCodec"));
                });
    }

    @Test
    void rejects_a_list_whose_elements_become_maps() {
        Codec<Object> codec = new VerifyingObjectCodec(readingBack(List.of(Map.of("name", "alice"))));
        assertThatThrownBy(() -> codec.encode(List.of(new User("alice")))).hasMessageContaining("back as a map");
    }

    @Test
    void rejects_an_object_that_cannot_be_read_back() {
        Codec<Object> writeOnly = Codec.of(value -> new byte[] {1}, bytes -> {
            throw new IllegalStateException("no constructor");
        });
        assertThatThrownBy(() -> new VerifyingObjectCodec(writeOnly).encode(new User("alice")))
                .hasMessageContaining("cannot read it back")
                .hasRootCauseMessage("no constructor");
    }

    @Test
    void a_codec_that_can_store_null_keeps_its_own_bytes_for_it() {
        assertThat(new VerifyingObjectCodec(readingBack(NullValue.INSTANCE)).encode(NullValue.INSTANCE))
                .containsExactly(1);
    }
}
