package io.whorl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.support.ReservedPorts;
import io.whorl.support.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the command without a locale, as a scheduled job does. A shell creates the names, whatever this JVM's locale. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class FileNamesTest {
    private static final String UMLAUT = "$(printf '\\303\\266')";

    @TempDir
    private Path directory;

    @Test
    void a_relative_path_never_leads_out_of_the_working_directory() throws Exception {
        String output = run("mkdir '??' " + UMLAUT + " && cd " + UMLAUT + " && exec \"$@\" cert certs n1", 2);

        assertThat(output).contains("working directory", "LC_ALL=C.UTF-8");
        try (Stream<Path> files = Files.list(directory.resolve("??"))) {
            assertThat(files).isEmpty();
        }
    }

    @Test
    void a_working_directory_may_have_a_question_mark_in_its_name() throws Exception {
        assertThat(run("mkdir 'why?' && cd 'why?' && exec \"$@\" verify monday", 4))
                .contains("no finished backup");
    }

    @Test
    void a_name_in_a_configuration_file_gets_the_remedy() throws Exception {
        try (ReservedPorts ports = new ReservedPorts(1)) {
            String status = "status --at " + ports.address(0) + " --config config";
            String output = run("echo tls=/" + UMLAUT + " > config && exec \"$@\" " + status, 2);

            assertThat(output).contains("--tls", "LC_ALL=C.UTF-8");
        }
    }

    /** Runs a script whose arguments are the {@code whorl} program, and returns its output. */
    private String run(String script, int expectedCode) throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        "sh",
                        "-c",
                        script,
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.home=" + directory,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("LC_ALL", "C");
        builder.environment().put("HOME", directory.toString());
        Process process = builder.start();
        try {
            assertThat(process.waitFor(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(expectedCode);
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
