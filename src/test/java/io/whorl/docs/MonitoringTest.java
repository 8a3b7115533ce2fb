package io.whorl.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.MemberStatus;
import io.whorl.api.NodeEvent;
import io.whorl.api.NodeStatus;
import io.whorl.api.RequestResult;
import io.whorl.internal.status.ZoneMetric;
import io.whorl.support.Waits;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that docs/reference/metrics.md lists every metric and event, and names only things that exist. */
class MonitoringTest {
    private static final String DOCUMENT = Repository.read("docs/reference/metrics.md");

    private static List<String> undocumented(List<String> names) {
        return names.stream()
                .filter(name -> !DOCUMENT.contains("`" + name + "`"))
                .toList();
    }

    @Test
    void every_metric_is_documented() {
        List<String> counters = new ArrayList<>();
        List<String> gauges = new ArrayList<>();
        try (Whorl node = Whorl.builder().requestTimeout(Waits.LIMIT).start()) {
            node.metrics().counters().keySet().forEach(counters::add);
            node.metrics().gauges().keySet().forEach(name -> gauges.add(name.replaceFirst("lane_\\d+_", "lane_N_")));
        }
        counters.add(ZoneMetric.BYTES_RECEIVED.nameFor("ZONE"));
        gauges.add(ZoneMetric.EVENTS_BEHIND.nameFor("ZONE"));
        assertThat(undocumented(counters)).as("counters").isEmpty();
        assertThat(undocumented(gauges)).as("gauges").isEmpty();
        assertThat(undocumented(Arrays.stream(RequestResult.values())
                        .map(RequestResult::label)
                        .toList()))
                .as("request results")
                .isEmpty();
        TreeSet<String> known = new TreeSet<>(counters);
        known.addAll(gauges);
        assertThat(firstColumn("### Gauges"))
                .as("documented gauges")
                .isNotEmpty()
                .isSubsetOf(known);
        assertThat(firstColumn("### Counters"))
                .as("documented counters")
                .isNotEmpty()
                .isSubsetOf(known);
    }

    /** Returns the names in backticks in the first column of the tables under a heading. */
    private static List<String> firstColumn(String heading) {
        String section = DOCUMENT.split("\n" + Pattern.quote(heading + "\n"))[1].split("\n##")[0];
        return section.lines()
                .filter(line -> line.startsWith("|"))
                .map(line -> line.split("\\|")[1])
                .flatMap(cell -> Pattern.compile("`(\\w+)`").matcher(cell).results())
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void every_status_field_has_javadoc_and_the_documented_fields_exist() {
        List<String> fields = new ArrayList<>();
        for (Class<?> type : List.of(NodeStatus.class, MemberStatus.class)) {
            String source = Repository.read("core/src/main/java/io/whorl/api/" + type.getSimpleName() + ".java");
            assertThat(components(type)).allSatisfy(field -> assertThat(source).contains("@param " + field + " "));
            fields.addAll(components(type));
        }
        assertThat(firstColumn("## Status")).hasSizeGreaterThan(8).isSubsetOf(fields);
    }

    private static List<String> components(Class<?> type) {
        return Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
    }

    @Test
    void every_event_is_documented() {
        assertThat(undocumented(Arrays.stream(NodeEvent.class.getPermittedSubclasses())
                        .map(Class::getSimpleName)
                        .toList()))
                .isEmpty();
    }

    @Test
    void quoted_log_messages_exist_in_the_sources() {
        String sources = Repository.sentences();
        String section = Repository.read("docs/reference/messages.md")
                .split("\n## Log messages\n")[1]
                .split("\n## ")[0];
        List<String> quoted = section.lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|")[1])
                .flatMap(cell -> Pattern.compile("`([^`]+)`").matcher(cell).results())
                .map(match -> match.group(1))
                .toList();
        assertThat(quoted).hasSizeGreaterThan(15);
        assertThat(quoted).filteredOn(text -> !sources.contains(text)).isEmpty();
    }

    /** An ellipsis in a quotation represents the variable field of a message. */
    @Test
    void messages_quoted_on_any_page_exist_in_the_sources() {
        String sources = Repository.sentences();
        List<String> quoted = Repository.documents().stream()
                .map(document -> Repository.read(document)
                        .replaceAll("(?s)```.*?```", "")
                        .replaceAll("\\s+", " "))
                .flatMap(text -> Pattern.compile("`([a-z]+(?: [a-z…]+){3,})`")
                        .matcher(text)
                        .results())
                .flatMap(match -> Stream.of(match.group(1).split("…")))
                .map(String::strip)
                .toList();

        assertThat(quoted).hasSizeGreaterThan(15);
        assertThat(quoted).filteredOn(text -> !sources.contains(text)).isEmpty();
    }
}
