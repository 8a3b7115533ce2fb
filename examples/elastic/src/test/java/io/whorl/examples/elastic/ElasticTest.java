package io.whorl.examples.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.support.Waits;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ElasticTest {
    private static final WorkloadSize SMALL = new WorkloadSize(2_000, 100, 16, 32, Duration.ofSeconds(1), Waits.LIMIT);

    @TempDir
    Path directory;

    @Test
    void every_row_stays_correct_while_the_cluster_grows_and_shrinks() throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();

        boolean passed = Elastic.run(new PrintStream(printed, true, StandardCharsets.UTF_8), directory, SMALL);

        String output = printed.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
        assertThat(passed).as(output).isTrue();
        assertThat(output)
                .contains("elastic: 2,000 rows verified through each of 4 nodes, 0 wrong;"
                        + " 0 stale reads, 0 requests failed");
    }
}
