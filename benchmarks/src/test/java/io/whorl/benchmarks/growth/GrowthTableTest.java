package io.whorl.benchmarks.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.benchmarks.growth.GrowthScenario.GrowthDimension;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrowthTableTest {
    private static final GrowthMeasurements MEASUREMENTS =
            new GrowthMeasurements(1_234.5, 1.25, 2, 3, 4, 5, 6, 7_000, 8, 9);

    private static GrowthTable table() {
        GrowthTable table = new GrowthTable();
        table.addRow(GrowthScenario.of(GrowthDimension.KEYS, true).get(1), MEASUREMENTS);
        return table;
    }

    @Test
    void prints_a_header_and_one_line_per_scenario_with_equal_column_counts() {
        List<String> lines = table().toString().lines().toList();
        assertThat(lines.subList(0, 3))
                .allSatisfy(line ->
                        assertThat(line.chars().filter(c -> c == '|').count()).isEqualTo(9));
        assertThat(lines.get(0)).startsWith("| | puts/s |");
        assertThat(lines.get(2)).startsWith("| 100,000 keys | 1,23").endsWith("| 5 | 6 | 7,000 | 9 |");
        assertThat(lines).endsWith("Requests that failed: 4.");
    }

    @Test
    void replaces_only_the_text_between_the_markers() {
        String document = "before\n<!-- growth -->\nold\n<!-- /growth -->\nafter\n";
        String once = table().insertInto(document);
        assertThat(once).isEqualTo("before\n<!-- growth -->\n" + table() + "\n<!-- /growth -->\nafter\n");
        assertThat(table().insertInto(once)).isEqualTo(once);
    }

    @Test
    void rejects_a_document_without_valid_markers() {
        assertThatThrownBy(() -> table().insertInto("<!-- /growth --> <!-- growth -->"))
                .hasMessageContaining("growth");
    }

    @Test
    void measurements_survive_an_interrupted_run(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("below").resolve("results");
        GrowthScenario scenario =
                GrowthScenario.of(GrowthDimension.VALUES, false).get(4);
        GrowthResultFile.load(file).add(scenario, MEASUREMENTS);
        assertThat(GrowthResultFile.load(file).find(scenario)).contains(MEASUREMENTS);
        assertThat(GrowthResultFile.load(file)
                        .find(GrowthScenario.of(GrowthDimension.VALUES, false).get(3)))
                .isEmpty();
    }

    @Test
    void every_scenario_round_trips_as_tokens_and_stores_less_than_ten_gibibytes() {
        for (GrowthDimension dimension : GrowthDimension.values()) {
            List<GrowthScenario> scenarios = GrowthScenario.of(dimension, false);
            assertThat(scenarios).extracting(GrowthScenario::step).isSorted().doesNotHaveDuplicates();
            assertThat(GrowthScenario.of(dimension, true)).isEqualTo(scenarios.subList(0, 2));
            for (GrowthScenario scenario : scenarios) {
                assertThat(GrowthScenario.parse(scenario.toTokens())).isEqualTo(scenario);
                assertThat(3L * scenario.keys() * (scenario.valueBytes() + 16)).isLessThan(10L << 30);
            }
        }
    }
}
