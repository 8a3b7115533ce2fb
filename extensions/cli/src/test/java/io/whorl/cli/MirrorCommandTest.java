package io.whorl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.cli.CommandRunner.Printed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MirrorCommandTest {
    private static Whorl node(String cluster) {
        return Whorl.builder()
                .clusterName(cluster)
                .listen("127.0.0.1", 0)
                .partitions(1)
                .start();
    }

    @Test
    void a_wrong_name_of_the_spare_is_answered_with_the_option_of_the_spare(@TempDir Path directory)
            throws IOException {
        try (Whorl source = node("shop");
                Whorl spare = node("east")) {
            Path config =
                    Files.writeString(directory.resolve("whorl.properties"), "cluster=shop\nat=" + source.address());
            CommandRunner whorl = CommandRunner.with("--config", config.toString(), "--timeout", "1");

            // On a stalled machine the short timeout can pass before a member responds.
            Printed failed = whorl.runUntil(
                    printed -> printed.err().contains("'east'"), "mirror", "--to", spare.address(), "--once");

            assertThat(failed.err()).contains("in the spare, ", "--to-cluster").doesNotContain("--cluster");
            assertThat(failed.code()).isEqualTo(5);
        }
    }
}
