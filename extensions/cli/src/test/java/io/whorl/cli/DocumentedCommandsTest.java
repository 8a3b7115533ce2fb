package io.whorl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.cli.CommandRunner.Printed;
import io.whorl.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of docs/operating/command-line.md against three nodes. */
@Tag("slow")
class DocumentedCommandsTest {
    private static final Path PAGE = Path.of("..", "..", "docs", "operating", "command-line.md");
    private static final Pattern CONSOLE = Pattern.compile("(?s)```console\n(.*?)```");

    @RegisterExtension
    final TestCluster cluster = TestCluster.builder(3).overTcp().partitions(16).extension();

    @TempDir
    private Path directory;

    private CommandRunner whorl;

    @BeforeEach
    void configure() throws IOException {
        Path config = Files.writeString(
                directory.resolve("whorl.properties"), "at=" + address(0) + "," + address(1) + "\ncluster=test\n");
        whorl = CommandRunner.with("--config", config.toString());
    }

    private String address(int node) {
        return cluster.node(node).address();
    }

    /** An ellipsis in the manual matches output that varies between runs. */
    @Test
    void the_examples_in_the_manual_print_the_documented_output() throws Exception {
        List<String> addresses = Stream.of(0, 1, 2).map(this::address).sorted().toList();
        List<String> blocks = CONSOLE.matcher(Files.readString(PAGE))
                .results()
                .map(match -> match.group(1))
                .toList();
        assertThat(blocks).hasSizeGreaterThan(1);
        for (String block : blocks) {
            for (String example : block.split("(?m)^\\$ whorl ")) {
                if (!example.isEmpty()) {
                    String text = example.replace("/backups", directory.toString());
                    for (int i = 0; i < addresses.size(); i++) {
                        text = text.replace("shop-" + (i + 1) + ":7701", addresses.get(i));
                    }
                    runExample(text);
                }
            }
        }
    }

    private void runExample(String example) {
        String[] parts = example.split("\n", 2);
        boolean printsExitCode = parts[0].endsWith("; echo $?");
        String[] arguments = parts[0].replace("; echo $?", "").split(" ");
        String expected =
                Stream.of(parts[1].split("…\n?", -1)).map(Pattern::quote).collect(Collectors.joining("(?s:.*?)"));
        if (arguments[0].equals("watch")) {
            // A delete that has not reached the last replica yet could be the first event.
            cluster.awaitConvergence();
        }
        // These commands show replicas or members that may still be catching up with the previous command.
        boolean mayLag = List.of("where", "status", "metrics").contains(arguments[0]);
        CommandRunner runner = List.of("verify", "prune").contains(arguments[0]) ? CommandRunner.with() : whorl;
        Printed result = runner.runUntil(shown -> !mayLag || (shown.err() + shown.out()).matches(expected), arguments);
        String printed = result.err() + result.out() + (printsExitCode ? result.code() + "\n" : "");
        assertThat(printed).as(parts[0]).matches(expected);
        assertThat(result.code() == 0 || printsExitCode)
                .as(result + " of " + parts[0])
                .isTrue();
    }
}
