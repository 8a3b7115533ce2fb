package io.whorl.spring;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.support.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.test.util.ReflectionTestUtils;

class ShutdownInterrupterTest {

    /** An application that waits for two other instances, which never start. */
    @ImportAutoConfiguration(WhorlAutoConfiguration.class)
    static class WaitingApplication {

        public static void main(String[] arguments) {
            new SpringApplicationBuilder(WaitingApplication.class)
                    .web(WebApplicationType.NONE)
                    .registerShutdownHook(false) // it does not always wait for a start
                    .run("--whorl.listen=127.0.0.1:0", "--whorl.founding-nodes=3", "--whorl.start-timeout=10m");
        }
    }

    @Test
    @Tag("slow")
    @EnabledOnOs(
            value = {OS.LINUX, OS.MAC},
            disabledReason = "Windows has no SIGTERM")
    void sigterm_ends_an_application_that_waits_for_its_cluster(@TempDir Path directory) throws IOException {
        Path output = directory.resolve("output");
        Process application = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        WaitingApplication.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            await().until(() ->
                    !application.isAlive() || Files.readString(output).contains("is not part of a cluster yet"));
            assertThat(application.isAlive()).as(Files.readString(output)).isTrue();

            application.destroy();

            assertThat(application.onExit()).succeedsWithin(Waits.LIMIT);
            assertThat(output).content().contains("has stopped");
        } finally {
            application.destroyForcibly();
        }
    }

    @Test
    void keeps_an_interrupt_that_has_another_cause() {
        ShutdownInterrupter interrupter = new ShutdownInterrupter();
        Thread.currentThread().interrupt();
        interrupter.close();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void the_exit_waits_until_the_interrupted_start_has_ended() throws InterruptedException {
        Thread hook;
        try (ShutdownInterrupter interrupter = new ShutdownInterrupter()) {
            hook = (Thread) ReflectionTestUtils.getField(interrupter, "hook");
            hook.start();
            // The interrupt would end a wait on this thread.
            CompletableFuture.runAsync(
                            () -> await().until(() -> !hook.isAlive() || hook.getState() == Thread.State.WAITING),
                            task -> new Thread(task).start())
                    .join();

            assertThat(hook.isAlive()).isTrue();
        }

        assertThat(Thread.interrupted()).isFalse();
        hook.join();
    }
}
