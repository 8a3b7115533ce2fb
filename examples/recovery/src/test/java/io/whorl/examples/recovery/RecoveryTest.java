package io.whorl.examples.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RecoveryTest {

    @Test
    void a_restarted_node_receives_everything_it_missed() throws InterruptedException {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();

        boolean passed = Recovery.run(new PrintStream(printed, true, StandardCharsets.UTF_8));

        String output = printed.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
        List<String> lines = output.lines().map(String::strip).toList();
        assertThat(lines).contains("Read through the restarted node: 1100 accounts, 0 wrong");
        assertThat(passed).isTrue();
        assertThat(lines).filteredOn(line -> line.contains("DEAD since")).hasSize(1);
        assertThat(lines).filteredOn(line -> line.contains(": this node")).hasSize(3);
        assertThat(number(output, "hints stored for the dead node, on all nodes: "))
                .isPositive();
        assertThat(number(output, "hints_handed_over, total of all nodes since startup: "))
                .isPositive();
    }

    private static long number(String output, String label) {
        var matcher = Pattern.compile(Pattern.quote(label) + "(\\d+)").matcher(output);
        assertThat(matcher.find()).as(label).isTrue();
        return Long.parseLong(matcher.group(1));
    }
}
