package io.whorl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.cli.command.ExitCodeHandler;
import io.whorl.support.JavaCommand;
import io.whorl.support.Waits;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the runnable jar works without any other class path entries. */
@Tag("packaged")
class RunnableJarTest {
    @Test
    void contains_all_classes_needed_to_connect(@TempDir Path home) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String at = "127.0.0.1:" + silent.getLocalPort();
            ProcessBuilder builder = new ProcessBuilder(JavaCommand.of(
                            "-Duser.home=" + home, "-jar", "target/whorl.jar", "status", "--at", at, "--timeout", "1"))
                    .redirectErrorStream(true);
            builder.environment().keySet().removeIf(name -> name.startsWith("WHORL_"));
            // The JVM would announce these variables in the output.
            builder.environment().keySet().removeIf(name -> name.matches(".*JAVA.*_OPTIONS"));
            builder.environment().put("HOME", home.toString());
            Process process = builder.start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(output)
                    .startsWith(
                            "whorl: no member of cluster 'whorl' responded within 1 s at the contact points [" + at);
            assertThat(process.exitValue()).isEqualTo(ExitCodeHandler.UNAVAILABLE);
        }
    }
}
