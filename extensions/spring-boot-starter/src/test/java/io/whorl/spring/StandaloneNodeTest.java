package io.whorl.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.support.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;

/** Tests an application with production configuration files, run on a laptop and in its own tests. */
class StandaloneNodeTest {
    private static final String PRODUCTION = "spring.config.location=classpath:production.properties";
    private static final String NO_BANNER = "spring.main.banner-mode=off";

    @TempDir
    Path directory;

    private ServerSocket silentPeer;
    private final List<TestContext> contexts = new ArrayList<>();
    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withUserConfiguration(AutoConfiguredApplication.class);

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class AutoConfiguredApplication {}

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class EnabledCachingConfiguration {}

    @SpringBootTest(
            classes = AutoConfiguredApplication.class,
            properties = {PRODUCTION, NO_BANNER})
    static class FirstContext {}

    @SpringBootTest(
            classes = AutoConfiguredApplication.class,
            properties = {PRODUCTION, NO_BANNER})
    static class SameAsFirstContext {}

    @SpringBootTest(
            classes = AutoConfiguredApplication.class,
            properties = {PRODUCTION, NO_BANNER, "other=context"})
    static class SecondContext {}

    @SpringBootTest(
            classes = AutoConfiguredApplication.class,
            properties = {PRODUCTION, NO_BANNER, "whorl.listen=127.0.0.1:0"})
    static class ListeningContext {}

    @SpringBootTest(
            classes = AutoConfiguredApplication.class,
            properties = {
                PRODUCTION,
                NO_BANNER,
                "whorl.standalone=false",
                "whorl.contact-points=",
                "whorl.founding-nodes=1"
            })
    static class FullyConfiguredContext {}

    @BeforeEach
    void open_a_contact_point_that_never_responds() throws IOException {
        silentPeer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private String contactPoint() {
        return "127.0.0.1:" + silentPeer.getLocalPort();
    }

    private Whorl nodeOf(Class<?> testClass) {
        TestContext context = new TestContextManager(testClass).getTestContext();
        contexts.add(context);
        System.setProperty("shop.data", directory.toString());
        System.setProperty("shop.nodes", contactPoint());
        try {
            return context.getApplicationContext().getBean(Whorl.class);
        } finally {
            System.clearProperty("shop.data");
            System.clearProperty("shop.nodes");
        }
    }

    @AfterEach
    void close() throws IOException {
        silentPeer.close();
        contexts.forEach(context -> context.markApplicationContextDirty(null));
    }

    @Test
    void each_cached_test_context_has_its_own_in_memory_node() {
        Whorl first = nodeOf(FirstContext.class);
        Whorl second = nodeOf(SecondContext.class);

        assertThat(nodeOf(SameAsFirstContext.class)).isSameAs(first);
        assertThat(contexts.get(0)
                        .getApplicationContext()
                        .getBean(WhorlProperties.class)
                        .dataDirectory())
                .isNull();
        assertThat(second).isNotSameAs(first);
        assertThat(List.of(first, second)).allSatisfy(node -> {
            assertThat(node.address()).endsWith(":0");
            assertThat(node.buckets()).containsOnlyKeys("carts");
        });
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void a_test_can_set_single_properties_or_use_the_whole_configuration() {
        assertThat(nodeOf(ListeningContext.class).address()).doesNotEndWith(":0");
        assertThat(directory).isEmptyDirectory();

        assertThat(nodeOf(FullyConfiguredContext.class).address()).doesNotEndWith(":0");
        assertThat(directory).isNotEmptyDirectory();
    }

    @Test
    void a_standalone_node_ignores_the_cluster_and_the_data_directory() {
        application
                .withPropertyValues(
                        "whorl.standalone=true",
                        "whorl.listen=127.0.0.1:0",
                        "whorl.advertise=${NO_SUCH_VARIABLE}:7701",
                        "whorl.contact-points=" + contactPoint(),
                        "whorl.tls.bundle=missing",
                        "whorl.data-directory=" + directory)
                .run(context ->
                        assertThat(context.getBean(Whorl.class).members()).hasSize(1));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void a_waiting_start_logs_the_contact_points_and_how_to_run_alone() {
        CompletableFuture<String> line = new CompletableFuture<>();
        try (StartupNotice notice =
                new StartupNotice(List.of("shop-1:7701", "shop-2:7701"), Duration.ZERO, line::complete)) {
            assertThat(line)
                    .as("%s", notice)
                    .succeedsWithin(Waits.LIMIT)
                    .asString()
                    .contains("shop-1:7701, shop-2:7701", "whorl.standalone=true");
        }
    }

    @Test
    void the_error_names_an_undefined_variable() {
        application
                .withPropertyValues("whorl.listen=127.0.0.1:0", "whorl.advertise=${NO_SUCH_VARIABLE}:7701")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessageContainingAll("whorl.advertise", "NO_SUCH_VARIABLE", "whorl.standalone=true"));
    }

    @Test
    void a_disabled_starter_defines_no_bean() {
        String[] disabled = {"whorl.enabled=false", "whorl.session.enabled=true"};

        new WebApplicationContextRunner()
                .withUserConfiguration(AutoConfiguredApplication.class, EnabledCachingConfiguration.class)
                .withBean(ConcurrentMapCacheManager.class, () -> new ConcurrentMapCacheManager())
                .withPropertyValues(disabled)
                .run(context -> assertThat(beansOfWhorl(context)).isEmpty());
        new ReactiveWebApplicationContextRunner()
                .withUserConfiguration(AutoConfiguredApplication.class)
                .withPropertyValues(disabled)
                .run(context -> assertThat(beansOfWhorl(context)).isEmpty());
    }

    private static List<String> beansOfWhorl(ApplicationContext context) {
        return List.of(context.getBeanDefinitionNames()).stream()
                .filter(name -> name.contains("Whorl") || name.startsWith("whorl"))
                .toList();
    }
}
