package io.whorl.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.spring.cache.WhorlCacheAutoConfiguration;
import io.whorl.testkit.TestCluster;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;

/** Runs the example of docs/using/spring-boot.md, "Laptops and tests". */
class ClusterBeanTest {
    @TestConfiguration
    static class ThreeNodeConfiguration {
        @Bean
        TestCluster cluster() {
            return TestCluster.start(3);
        }

        @Bean(destroyMethod = "") // the cluster closes its nodes
        Whorl whorl(TestCluster cluster) {
            return cluster.node(0);
        }
    }

    @EnableCaching
    static class ClusteredCaching {}

    @Test
    void the_caches_use_the_test_cluster_and_survive_the_crash_of_another_node() {
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(WhorlAutoConfiguration.class, WhorlCacheAutoConfiguration.class))
                .withUserConfiguration(ThreeNodeConfiguration.class, ClusteredCaching.class)
                .run(context -> {
                    TestCluster cluster = context.getBean(TestCluster.class);
                    Cache prices = context.getBean(CacheManager.class).getCache("prices");
                    prices.put("book", 10);
                    assertThat(cluster.node(1).buckets()).containsKey("cache-prices");
                    cluster.crash(2);
                    assertThat(prices.get("book", Integer.class)).isEqualTo(10);
                });
    }
}
