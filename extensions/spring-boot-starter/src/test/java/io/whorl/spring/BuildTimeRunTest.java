package io.whorl.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.spring.console.WhorlConsoleAutoConfiguration;
import io.whorl.support.Waits;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.DefaultLifecycleProcessor;

class BuildTimeRunTest {
    @TempDir
    Path directory;

    private Whorl cluster;
    private ApplicationContextRunner production;

    @BeforeEach
    void start_the_real_cluster() throws ClassNotFoundException {
        // This class reads the properties once. If it saw them, it would halt the JVM of the tests.
        Class.forName(DefaultLifecycleProcessor.class.getName());
        cluster = Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .partitions(16)
                .listen("127.0.0.1", 0)
                .start();
        production = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(WhorlAutoConfiguration.class))
                .withPropertyValues(
                        "whorl.partitions=16",
                        "whorl.listen=127.0.0.1:0",
                        "whorl.contact-points=" + cluster.address(),
                        "whorl.data-directory=" + directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"spring.context.exit=onRefresh", "spring.aot.processing=true"})
    void a_run_that_never_serves_touches_neither_the_cluster_nor_the_disk(String property) {
        WhorlBuilderCustomizer joining =
                builder -> builder.listen("127.0.0.1", 0).contactPoints(cluster.address());
        production
                .withSystemProperties(property)
                .withPropertyValues("whorl.standalone=false", "whorl.buckets.carts.replicas=3")
                .withBean(WhorlBuilderCustomizer.class, () -> joining)
                .run(context ->
                        assertThat(context.getBean(Whorl.class).buckets()).containsOnlyKeys("carts"));

        assertThat(cluster.members()).hasSize(1);
        assertThat(cluster.buckets()).isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void a_training_run_leaves_the_consoles_port_and_address_file_alone() {
        production
                .withConfiguration(AutoConfigurations.of(WhorlConsoleAutoConfiguration.class))
                .withSystemProperties("spring.context.exit=onRefresh")
                .withPropertyValues(
                        "whorl.console.enabled=true",
                        "whorl.console.port=" + cluster.address().replaceAll(".*:", ""),
                        "whorl.console.address-file=" + directory.resolve("console"))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(directory).isEmptyDirectory();
                });
    }

    @Test
    void a_checkpoint_is_rejected_before_the_node_joins() {
        production
                .withSystemProperties("spring.context.checkpoint=onRefresh")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessageContaining("cannot be part of a checkpoint"));

        assertThat(cluster.members()).hasSize(1);
        assertThat(directory).isEmptyDirectory();
    }
}
