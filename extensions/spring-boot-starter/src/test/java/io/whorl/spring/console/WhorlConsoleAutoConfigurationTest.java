package io.whorl.spring.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.console.Console;
import io.whorl.support.ReservedPorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.util.ReflectionTestUtils;

class WhorlConsoleAutoConfigurationTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withUserConfiguration(ConsoleApplication.class);
    private final ApplicationContextRunner enabled = application.withPropertyValues("whorl.console.enabled=true");

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class ConsoleApplication {}

    @Test
    void is_off_by_default_and_when_the_starter_is_disabled() {
        application.run(
                context -> assertThat(context).hasSingleBean(Whorl.class).doesNotHaveBean(Console.class));
        enabled.withPropertyValues("whorl.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(Console.class));
    }

    @Test
    void serves_on_loopback_as_long_as_the_application_runs() {
        AtomicReference<URI> uri = new AtomicReference<>();
        try (ReservedPorts ports = new ReservedPorts(1)) {
            enabled.withPropertyValues("whorl.console.port=" + ports.port(0)).run(context -> {
                uri.set(context.getBean(Console.class).uri());

                assertThat(uri.get()).hasHost("127.0.0.1");
                assertThat(get(uri.get(), "localhost", ""))
                        .startsWith("HTTP/1.1 200")
                        .contains("<html");
                assertThat(get(uri.get(), "proxy.example", "")).startsWith("HTTP/1.1 403");
            });

            assertThatThrownBy(() -> get(uri.get(), "localhost", ""))
                    .isInstanceOf(ConnectException.class)
                    .hasMessageContaining("refused");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void writes_the_token_to_a_private_file_and_not_to_the_log(CapturedOutput log) {
        // The build logs only warnings, and slf4j-simple has no method that changes a logger's level.
        ReflectionTestUtils.setField(
                LoggerFactory.getLogger(WhorlConsoleAutoConfiguration.class), "currentLogLevel", Level.INFO.toInt());
        AtomicReference<Path> file = new AtomicReference<>();
        enabled.run(context -> {
            URI uri = context.getBean(Console.class).uri();
            file.set(context.getBean(ConsoleAddressFile.class).path());

            assertThat(file.get()).hasContent(uri.toString());
            assertIsPrivate(file.get());
            assertThat(log.getAll())
                    .contains(file.get().toString())
                    .doesNotContain(uri.getPath().replace("/", ""));
        });

        assertThat(file.get()).doesNotExist();
    }

    @Test
    void replaces_the_configured_address_file_and_leaves_that_of_a_successor(@TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("console"), "the address before a crash");

        enabled.withPropertyValues("whorl.console.address-file=" + file).run(context -> {
            assertThat(file).hasContent(context.getBean(Console.class).uri().toString());
            assertIsPrivate(file);
            Files.writeString(file, "the successor's address");
        });

        assertThat(file).hasContent("the successor's address");
        enabled.withPropertyValues("whorl.console.address-file=" + directory)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("whorl.console.address-file", "not a regular file"));
    }

    private static void assertIsPrivate(Path file) throws IOException {
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void accepts_the_configured_host_names() {
        enabled.withPropertyValues("whorl.console.host-names=other.example,proxy.example")
                .run(context -> assertThat(get(context.getBean(Console.class).uri(), "proxy.example", ""))
                        .startsWith("HTTP/1.1 200"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shows_values_only_on_request(boolean show) {
        (show ? enabled.withPropertyValues("whorl.console.show-values=true") : enabled).run(context -> {
            context.getBean(Whorl.class)
                    .bucket("carts", Codec.utf8(), Codec.utf8())
                    .put("alice", "telescope");

            String keys = get(context.getBean(Console.class).uri(), "localhost", "api/keys?bucket=carts");

            assertThat(keys).contains("alice");
            assertThat(keys.contains("telescope")).isEqualTo(show);
        });
    }

    @Test
    void names_the_properties_if_the_port_is_taken() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            enabled.withPropertyValues("whorl.console.port=" + taken.getLocalPort())
                    .run(context -> assertThat(context)
                            .getFailure()
                            .hasMessageContainingAll("whorl.console.port", "127.0.0.1:" + taken.getLocalPort()));
        }
    }

    @Test
    void needs_the_module_only_if_it_is_enabled() {
        FilteredClassLoader withoutModule = new FilteredClassLoader("io.whorl.console.");

        application
                .withClassLoader(withoutModule)
                .run(context -> assertThat(context).hasNotFailed());
        enabled.withClassLoader(withoutModule)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("whorl.console.enabled", "Add the dependency io.whorl:whorl-console"));
    }

    /** Uses a socket, because the JDK's HTTP clients do not let the caller set the header Host. */
    private static String get(URI console, String hostHeader, String path) throws IOException {
        try (Socket socket = new Socket(console.getHost(), console.getPort())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            String request = "GET " + console.getRawPath() + path + " HTTP/1.1\r\nHost: " + hostHeader
                    + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
